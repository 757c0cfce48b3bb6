package io.vicinal.core.remote;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the client of a store. It makes the client at the first request, and again whenever the
 * content of the credentials file has changed, so that keys are renewed without a restart. Thread
 * safe.
 *
 * @param <C> the client, which needs no closing
 */
public final class RenewedClient<C> {
  private final String store;
  private final Optional<Path> file;
  private final Function<Optional<String>, C> make;
  private volatile @Nullable Made<C> made;

  private record Made<C>(Optional<String> credentials, C client) {}

  /**
   * Reads nothing yet.
   *
   * @param store the section of the option {@code credentials-file}, as in {@code azure}
   * @param make gets the text of the file, if there is one
   */
  public RenewedClient(String store, Optional<Path> file, Function<Optional<String>, C> make) {
    this.store = store;
    this.file = file;
    this.make = make;
  }

  /** The client for the present credentials. */
  public C get() {
    Optional<String> credentials = file.map(this::read);
    Made<C> known = made;
    return known != null && known.credentials().equals(credentials)
        ? known.client()
        : renew(credentials);
  }

  private synchronized C renew(Optional<String> credentials) {
    Made<C> known = made;
    if (known == null || !known.credentials().equals(credentials)) {
      known = new Made<>(credentials, make.apply(credentials));
      made = known;
    }
    return known.client();
  }

  private String read(Path path) {
    try {
      return Files.readString(path);
    } catch (IOException e) {
      throw StoreErrors.noCredentials(
          store, e.toString(), "a readable text file in " + store + ".credentials-file");
    }
  }
}
