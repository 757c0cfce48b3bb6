package io.vicinal.formats.options;

import java.net.URI;
import java.util.Optional;

/**
 * Holds the token endpoint and the credentials of an OAuth client.
 *
 * @param authorization the header that holds the client's id and secret
 */
public record OAuthClient(URI endpoint, String authorization, Optional<String> scope) {
  @Override
  public String toString() {
    return "the token endpoint " + endpoint.resolve(endpoint.getRawPath());
  }
}
