package io.vicinal.protocol.access;

import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node says of an API key: {@code {"name": "loader", "role": "write", "collections":
 * ["books-*"], "createdAt": "2026-12-07T08:00:00Z"}}.
 *
 * @param name what people call it
 * @param role read, write or admin
 * @param collections names in which '*' stands for any characters
 * @param createdAt as ISO 8601 writes it
 * @param expiresAt absent if it does not expire
 * @param rateLimit requests a second on each node; absent for any number
 * @param overlapEndsAt until when a secret from before a rotation works; absent if none does
 */
public record KeyResponse(
    String name,
    String role,
    List<String> collections,
    String createdAt,
    @Nullable String expiresAt,
    @Nullable Integer rateLimit,
    @Nullable String overlapEndsAt) {
  /** Refuses a response that lacks something. */
  public KeyResponse {
    name = Required.present(name, "name");
    role = Required.present(role, "role");
    collections = Required.elements(collections, "collections");
    createdAt = Required.present(createdAt, "createdAt");
  }
}
