package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** The API keys of a node, which are made and revoked over its REST. Thread safe. */
public final class NodeKeys {
  private final HttpClient http;
  private final String restUri;
  private final String admin;

  private NodeKeys(HttpClient http, String restUri, String admin) {
    this.http = http;
    this.restUri = restUri;
    this.admin = admin;
  }

  /** Gives a node its first key, an admin's. From then on every request needs one. */
  public static NodeKeys introduce(String restUri) {
    return introduce(HttpClient.newHttpClient(), restUri);
  }

  /** The same for a node with TLS, which has this certificate. */
  public static NodeKeys introduce(String restUri, TestCertificate identity) {
    return introduce(
        HttpClient.newBuilder().sslContext(identity.trustedByClient()).build(),
        "https://localhost:" + URI.create(restUri).getPort());
  }

  private static NodeKeys introduce(HttpClient http, String restUri) {
    return new NodeKeys(http, restUri, new NodeKeys(http, restUri, "").create("admin", "admin"));
  }

  /** The first key. */
  public String admin() {
    return admin;
  }

  /** A new key, of a role for all collections. */
  public String create(String name, String role) {
    String wanted = "{\"name\": \"%s\", \"role\": \"%s\"}".formatted(name, role);
    return send(request("").POST(BodyPublishers.ofString(wanted)))
        .replaceFirst("(?s).*\"key\": ?\"([^\"]+)\".*", "$1");
  }

  /** Holds the key of that name to so many requests a second. */
  public void limit(String name, int rate) {
    send(
        request("/" + name + "/limits")
            .POST(BodyPublishers.ofString("{\"rateLimit\": " + rate + "}")));
  }

  /** Returns when the node refuses the key of that name. */
  public void revoke(String name) {
    send(request("/" + name).DELETE());
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(restUri + "/v1/keys" + path))
        .header("Content-Type", "application/json")
        .header("Authorization", "Bearer " + admin);
  }

  private String send(HttpRequest.Builder request) {
    HttpResponse<String> answer = http.sendAsync(request.build(), BodyHandlers.ofString()).join();
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 201);
    return answer.body();
  }
}
