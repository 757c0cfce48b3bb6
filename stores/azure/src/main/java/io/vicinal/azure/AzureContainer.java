package io.vicinal.azure;

import com.azure.core.http.HttpClient;
import com.azure.core.http.jdk.httpclient.JdkHttpClientBuilder;
import com.azure.identity.DefaultAzureCredentialBuilder;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.common.policy.RequestRetryOptions;
import com.azure.storage.common.policy.RetryPolicyType;
import io.vicinal.api.VicinalException;
import io.vicinal.core.remote.RenewedClient;
import io.vicinal.core.remote.StoreErrors;
import io.vicinal.core.remote.StoreProvider.Access;
import io.vicinal.core.remote.StoreTimes;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Sends requests to one container, with the node's credentials. Thread safe. */
final class AzureContainer {
  private static final String OPTION = "azure.credentials-file";

  private final Access access;
  private final String name;
  private final String account;
  private final String endpoint;
  private final String source;
  private final RenewedClient<BlobContainerClient> patient;
  private final RenewedClient<BlobContainerClient> prompt;

  /** The bucket is {@code CONTAINER@ACCOUNT.dfs.DOMAIN}. */
  AzureContainer(Access access) {
    String[] parts = access.bucket().split("@|\\.dfs\\.", 3);
    this.access = access;
    this.name = parts[0];
    this.account = parts[1];
    this.endpoint = "https://" + account + ".blob." + parts[2];
    this.source =
        access
            .credentialsFile()
            .map(file -> file + " (" + OPTION + ")")
            .orElse("the node's Microsoft Entra identity (" + OPTION + " is not set)");
    this.patient = client(StoreTimes.PATIENT, StoreTimes.PATIENT.attempt());
    this.prompt = client(StoreTimes.prompt(access.readTimeout()), access.readTimeout());
  }

  /** Where a blob is; the empty key is the container. */
  String location(String key) {
    return "abfss://" + access.bucket() + (key.isEmpty() ? "" : "/" + key);
  }

  int attempts() {
    return access.attempts();
  }

  /** Makes a request, whose failure becomes an error that names the action and the blob. */
  <T> T send(String verb, String key, Function<BlobContainerClient, T> request) {
    return send(patient, verb, key, request);
  }

  /** Makes a request for which a search may be waiting. */
  <T> T sendPromptly(String verb, String key, Function<BlobContainerClient, T> request) {
    return send(prompt, verb, key, request);
  }

  private <T> T send(
      RenewedClient<BlobContainerClient> client,
      String verb,
      String key,
      Function<BlobContainerClient, T> request) {
    try {
      return request.apply(client.get());
    } catch (RuntimeException e) {
      throw new AzureErrors(account, source).of(verb + " " + location(key), e);
    }
  }

  /** The JDK's timeout for a response also covers the sending of the request's body. */
  private RenewedClient<BlobContainerClient> client(StoreTimes times, Duration untilResponse) {
    HttpClient http =
        new JdkHttpClientBuilder()
            .connectionTimeout(times.silence())
            .readTimeout(times.silence())
            .responseTimeout(untilResponse)
            .build();
    RequestRetryOptions retries =
        new RequestRetryOptions(
            RetryPolicyType.EXPONENTIAL,
            access.attempts(),
            // The SDK refuses less than a second.
            Collections.max(List.of(times.attempt(), Duration.ofSeconds(1))),
            StoreTimes.FIRST_PAUSE,
            times.longestPause(),
            null);
    return new RenewedClient<>(
        "azure",
        access.credentialsFile(),
        file -> signedIn(file).httpClient(http).retryOptions(retries).buildClient());
  }

  private BlobContainerClientBuilder signedIn(Optional<String> connectionStrings) {
    if (connectionStrings.isPresent()) {
      return ofAccount(connectionStrings.get().lines().map(String::strip).toList());
    }
    return new BlobContainerClientBuilder()
        .endpoint(endpoint)
        .containerName(name)
        .credential(new DefaultAzureCredentialBuilder().build());
  }

  /** Another account may have a container of the same name, so its key is never used. */
  private BlobContainerClientBuilder ofAccount(List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
        continue;
      }
      try {
        BlobContainerClientBuilder builder =
            new BlobContainerClientBuilder().connectionString(lines.get(i)).containerName(name);
        if (account.equals(builder.buildClient().getAccountName())) {
          return builder;
        }
      } catch (RuntimeException e) {
        // The SDK's message can quote the key.
        throw noKey("line " + (i + 1) + " is not a connection string");
      }
    }
    throw noKey("no line names that account");
  }

  private VicinalException noKey(String reason) {
    return StoreErrors.noCredentials(
        "azure", reason, "a connection string of the account '" + account + "' in " + source);
  }
}
