package io.vicinal.operator;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to nodes over TLS. The trust store and the API key are mounted Secrets, which
 * change in place, so both are read for each request. Thread safe.
 */
final class RestClient {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .withConfigOverride(
              List.class,
              lists -> lists.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)))
          .build();

  private final Path authorities;
  private final Path apiKey;
  private byte[] trusted = {};
  private @Nullable HttpClient http;

  RestClient(Path authorities, Path apiKey) {
    this.authorities = authorities;
    this.apiKey = apiKey;
  }

  /** Returns the body of a successful response, or throws a {@link NodeException}. */
  String send(HttpRequest.Builder request) {
    try {
      request.header("Authorization", "Bearer " + key());
      HttpResponse<String> response =
          http().send(request.build(), HttpResponse.BodyHandlers.ofString());
      String body = response.body().strip();
      if (response.statusCode() >= 300) {
        throw new NodeException(
            response.statusCode(),
            body.startsWith("{") ? parse(body, JsonNode.class).path("detail").asText() : body);
      }
      return body;
    } catch (ConnectException | HttpTimeoutException e) {
      throw new NodeException("no answer", e);
    } catch (IOException | GeneralSecurityException e) {
      throw new NodeException(e.toString(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NodeException("interrupted", e);
    }
  }

  /** Ignores unknown keys, and takes an absent list for an empty one. */
  static <T> T parse(String json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new NodeException("unexpected response: " + e.getOriginalMessage(), e);
    }
  }

  /** During a rotation the file has several keys, and clients send the first. */
  private String key() throws IOException {
    String key = Files.readString(apiKey).strip().lines().findFirst().orElse("").strip();
    // The JDK's own refusal would quote the key.
    if (!key.matches("\\p{Graph}+")) {
      throw new NodeException(apiKey + " has no API key; expected one word of ASCII", null);
    }
    return key;
  }

  private synchronized HttpClient http() throws IOException, GeneralSecurityException {
    byte[] pem = Files.readAllBytes(authorities);
    if (http == null || !Arrays.equals(pem, trusted)) {
      http = HttpClient.newBuilder().sslContext(trusting(pem)).build();
      trusted = pem;
    }
    return http;
  }

  private static SSLContext trusting(byte[] pem) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    CertificateFactory x509 = CertificateFactory.getInstance("X.509");
    for (Certificate each : x509.generateCertificates(new ByteArrayInputStream(pem))) {
      store.setCertificateEntry("authority-" + store.size(), each);
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
