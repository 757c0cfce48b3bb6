package io.vicinal.protocol.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An API key to make: {@code {"name": "loader", "role": "write", "collections": ["books-*"]}}.
 *
 * @param name what people call it, unique
 * @param role read, write or admin
 * @param collections names in which '*' stands for any characters; all collections without it
 * @param expiresIn see {@link KeyUpdate}
 * @param rateLimit see {@link KeyUpdate}
 */
public record NewKey(
    String name,
    String role,
    @Nullable List<String> collections,
    @Nullable String expiresIn,
    @Nullable Integer rateLimit) {
  private static final List<String> ROLES = List.of("read", "write", "admin");

  /** Refuses a JSON object without a name, and another role. */
  public NewKey {
    name = Required.present(name, "name");
    role = Required.present(role, "role");
    collections = collections == null ? null : Required.elements(collections, "collections");
    if (!ROLES.contains(role)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "role '" + role + "' of key '" + name + "'; expected one of " + ROLES);
    }
  }

  /** The collections, all where the request names none. */
  public List<String> patterns() {
    List<String> named = collections;
    return named == null ? List.of("*") : named;
  }
}
