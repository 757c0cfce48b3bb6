package io.vicinal.formats.registry;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.Datum.Encoding;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.registry.RegistryHttp.Response;
import io.vicinal.formats.value.Refusal;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Fetches schemas from the servers of a registry, beginning with the one that answered last.
 *
 * <p>A message is blamed only if every server says that it has no such schema: one alone may lag
 * behind. Any other failure, a wrong password too, is {@link ErrorCode#UNAVAILABLE}: it would
 * otherwise send a whole topic of good messages to the dead letters.
 */
public final class RegistryClient {
  private static final Integer SCHEMA_NOT_FOUND = 40403;

  private final RegistryOptions options;
  private final RegistryHttp http;
  private final Optional<OAuthTokens> tokens;
  private int preferred;

  /** Creates a client, without contacting the registry. */
  public RegistryClient(RegistryOptions options) {
    this.options = options;
    this.http = new RegistryHttp(RegistryTls.context(options));
    this.tokens = options.oauth.map(client -> new OAuthTokens(client, http));
  }

  /** The schema at a path; one of Protobuf as a descriptor, if the registry can compile it. */
  public RegisteredSchema schema(String path) {
    RegisteredSchema schema = fromAnyServer(path);
    return schema.encoding() == Encoding.PROTOBUF && !ProtobufFiles.isSerialized(schema.text())
        ? fromAnyServer(path + (path.contains("?") ? "&" : "?") + "format=serialized")
        : schema;
  }

  private RegisteredSchema fromAnyServer(String path) {
    List<VicinalException> failures = new ArrayList<>();
    for (int i = 0; i < options.urls.size(); i++) {
      int server = (preferred + i) % options.urls.size();
      // A token that cannot be had is no failure of this server.
      Optional<String> authorization = authorization();
      try {
        Optional<RegisteredSchema> schema = from(options.urls.get(server), path, authorization);
        if (schema.isPresent()) {
          preferred = server;
          return schema.get();
        }
      } catch (VicinalException e) {
        failures.add(e);
        if (Thread.currentThread().isInterrupted()) {
          break;
        }
      }
    }
    if (failures.isEmpty()) {
      List<String> urls = options.urls.stream().map(URI::toString).toList();
      throw Refusal.of(
          "unknown to the registry at " + String.join(", ", urls) + "; expected one that it has");
    }
    List<String> reasons = failures.stream().map(e -> String.valueOf(e.getMessage())).toList();
    throw new VicinalException(
        ErrorCode.UNAVAILABLE, String.join("; and ", reasons), failures.get(0).getCause());
  }

  private Optional<String> authorization() {
    return tokens.map(source -> "Bearer " + source.current()).or(() -> options.authorization);
  }

  /** Empty if the server knows that it has no such schema. */
  private Optional<RegisteredSchema> from(URI url, String path, Optional<String> authorization) {
    String server = "the registry at " + url;
    Response response = get(server, url.resolve(path), authorization);
    if (response.deniesAccess() && tokens.isPresent()) {
      // The token may have been revoked before its time.
      tokens.get().discard();
      response = get(server, url.resolve(path), authorization());
    }
    if (response.status() == 200 && response.document().get("schema") instanceof String) {
      return Optional.of(new RegisteredSchema(response.document()));
    }
    if (response.status() == 404
        && SCHEMA_NOT_FOUND.equals(response.document().get("error_code"))) {
      // In a named context an id is unique, but is found only under a subject that has it.
      String anySubject =
          url.getPath().contains("/contexts/") ? SchemaId.withoutSubject(path) : path;
      return anySubject.equals(path) ? Optional.empty() : from(url, anySubject, authorization());
    }
    // The text of an answer is not shown: it may repeat the credentials.
    String code =
        response.document().get("error_code") instanceof Integer number
            ? " with error code " + number
            : "";
    String advice = response.deniesAccess() ? ", for which it wants other credentials" : "";
    throw RegistryHttp.unavailable(
        server, "answers " + response.status() + code + "; expected a schema" + advice, null);
  }

  private Response get(String server, URI address, Optional<String> authorization) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address)
            .header("Accept", "application/vnd.schemaregistry.v1+json, application/json")
            // Without it, Confluent's registry leaves out what its older clients do not know.
            .header("Confluent-Accept-Unknown-Properties", "true");
    options.headers.forEach(request::header);
    authorization.ifPresent(value -> request.header("Authorization", value));
    return http.send(server, request);
  }
}
