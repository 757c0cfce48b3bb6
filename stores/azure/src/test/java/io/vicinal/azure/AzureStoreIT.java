package io.vicinal.azure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.azure.core.util.BinaryData;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.BlobContainerClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.sas.BlobContainerSasPermission;
import com.azure.storage.blob.sas.BlobServiceSasSignatureValues;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.remote.SegmentStoreContract;
import io.vicinal.core.remote.StoreProvider;
import io.vicinal.testkit.StoreEmulator;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs against Azurite, Microsoft's emulator. */
class AzureStoreIT extends SegmentStoreContract {
  private static Path folder;
  private static StoreEmulator azurite;
  private static BlobContainerClient container;
  private static Path keys;

  @BeforeAll
  static void start(@TempDir Path files) throws IOException, InterruptedException {
    folder = files;
    azurite = StoreEmulator.start("azure", folder);
    String line = line("lake", StoreEmulator.AZURE_KEY);
    keys =
        Files.writeString(
            folder.resolve("keys"), "# Two accounts\n" + line("other", "b3RoZXI=") + "\n\n" + line);
    container =
        new BlobContainerClientBuilder().connectionString(line).containerName("data").buildClient();
    container.create();
  }

  @AfterAll
  static void stop() {
    azurite.close();
  }

  private static String line(String account, String key) {
    return "DefaultEndpointsProtocol=http;AccountName=%s;AccountKey=%s;BlobEndpoint=%s/%1$s"
        .formatted(account, key, azurite.endpoint());
  }

  private static SegmentStore open(String name, Path credentials) {
    return open(name, credentials, Duration.ofSeconds(60));
  }

  private static SegmentStore open(String name, Path credentials, Duration timeout) {
    return new AzureProvider()
        .open(
            new StoreProvider.Access(
                name + "@lake.dfs.core.windows.net",
                Optional.of(credentials),
                Optional.empty(),
                2,
                timeout));
  }

  @Override
  protected SegmentStore open() {
    return open("data", keys);
  }

  @Test
  void listsNoFolderThatHadoopOrAHierarchicalNamespaceKeepsAsABlob() {
    BlobClient marker = container.getBlobClient("folders/segment");
    marker.upload(BinaryData.fromString(""));
    marker.setMetadata(Map.of("hdi_isfolder", "true"));
    container.getBlobClient("folders/segment/file").upload(BinaryData.fromString("x"));

    try (SegmentStore all = open()) {
      assertThat(all.list("folders/"))
          .extracting(ObjectStore.Entry::key)
          .containsExactly("folders/segment/file");
      assertThat(all.reader().list("folders")).isEmpty();
    }
  }

  @Test
  void finishesAnAbortWhoseFirstAttemptHasLeftAnEmptyBlob() {
    try (SegmentStore all = open()) {
      all.put("aborted/file", text(""));

      all.upload("aborted/file").abort();

      assertThat(all.list("aborted/")).isEmpty();
    }
  }

  @Test
  void explainsBadCredentialsWithoutQuotingThemAndReadsTheFileAgain() throws IOException {
    Path file = folder.resolve("changing");
    try (SegmentStore all = open("data", file)) {
      assertRefused(all, "a readable text file in azure.credentials-file");
      Files.writeString(file, "c2VjcmV0");
      assertRefused(all, "line 1 is not a connection string");
      Files.writeString(file, line("other", "c2VjcmV0"));
      assertRefused(all, "a connection string of the account 'lake'");
      Files.writeString(file, line("lake", "c2VjcmV0"));
      assertRefused(all, "check the credentials from " + file);

      String signature =
          container.generateSas(
              new BlobServiceSasSignatureValues(
                  OffsetDateTime.now(ZoneOffset.UTC).plusDays(1),
                  BlobContainerSasPermission.parse("rwdl")));
      Files.writeString(
          file, "BlobEndpoint=" + azurite.endpoint() + "/lake;SharedAccessSignature=" + signature);
      all.put("renewed", text("yes"));
      assertThat(all.get("renewed")).contains(text("yes"));
    }
  }

  private static void assertRefused(SegmentStore all, String message) {
    assertThatThrownBy(() -> all.get("renewed"))
        .isInstanceOf(VicinalException.class)
        .hasNoCause()
        .hasMessageContaining(message)
        .hasMessageNotContaining("c2VjcmV0");
  }

  @Test
  void takesAMissingContainerNeitherForAnEmptyOneNorForDamage() {
    try (SegmentStore none = open("none", keys)) {
      assertThatThrownBy(() -> none.get("file")).hasMessageContaining("create the container");
      assertThatThrownBy(() -> none.list("a/")).hasMessageContaining("create the container");
      assertThatThrownBy(() -> none.reader().read("file", 0, new byte[1]))
          .hasMessageContaining("create the container");
    }
  }

  @Test
  void failsAReadFromAStoreThatIsSilent() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 9, InetAddress.getLoopbackAddress())) {
      Path file = Files.writeString(folder.resolve("silent"), lineAt(silent.getLocalPort()));
      try (SegmentStore frozen = open("data", file, Duration.ofMillis(100))) {
        assertThatThrownBy(() -> frozen.reader().read("file", 0, new byte[1]))
            .hasMessageContainingAll("timed out", "repeat this when the store answers");
      }
    }
  }

  private static String lineAt(int port) {
    return line("lake", StoreEmulator.AZURE_KEY)
        .replace(":" + azurite.endpoint().getPort(), ":" + port);
  }

  @Test
  void isUnavailableWhileTheStoreIsDown() throws IOException {
    String line = lineAt(TestPorts.reserve());
    try (SegmentStore down =
        open("data", Files.writeString(folder.resolve("down"), line), Duration.ofMillis(100))) {
      assertUnavailable(down);
    }
  }
}
