package io.vicinal.core.manifest;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.FormatPage.Field;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.StagedPiece;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.core.transaction.Writers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/**
 * Compares {@code docs/format/manifest.md}, {@code deletes.md} and the golden files with the code.
 */
class ManifestFormatTest {
  private static final FormatPage MANIFEST = FormatPage.read("manifest.md");
  private static final FormatPage DELETES = FormatPage.read("deletes.md");
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");

  private final FaultyDirectory directory = FaultyDirectory.create();

  @Test
  void pageHasTheOffsetsOfDeletes() {
    assertThat(DELETES.fields("Layout"))
        .containsExactly(
            new Field("common header", 0, FileHeader.LENGTH),
            new Field("rows", DeletesFile.ROWS_OFFSET, Integer.BYTES),
            new Field("deleted rows", DeletesFile.COUNT_OFFSET, Integer.BYTES),
            new Field("length", DeletesFile.LENGTH_OFFSET, Integer.BYTES));
    assertThat(DELETES.rows("Layout").get(4))
        .startsWith(Integer.toString(DeletesFile.BITMAP_OFFSET), "", "bitmap");
  }

  @Test
  void pageShowsTheBytesOfDeletes() {
    writeDeletes();
    assertThat(DELETES.hexDump())
        .isEqualTo(FormatPage.hexDumpOf(directory.bytes("deletes-3-8.bin")));
  }

  @Test
  void writesAndReadsDeletesAsTheyWereReleased() {
    ManifestDeletes written = writeDeletes();
    byte[] golden = GoldenFile.read("deletes/v1/deletes-3-8.bin");
    assertThat(directory.bytes("deletes-3-8.bin")).isEqualTo(golden);
    assertThat(DeletesFile.read(directory, written, OWNER, 10))
        .isEqualTo(RoaringBitmap.bitmapOf(3));
  }

  @Test
  void pageHasTheFieldsOfAManifest() {
    ObjectNode json = manifest().toJson();
    assertThat(MANIFEST.rowsUnder("field"))
        .extracting(row -> row.get(0).replace("`", ""))
        .containsExactlyElementsOf(json::fieldNames);
    JsonNode segment = json.path("segments").path(0);
    assertThat(MANIFEST.rowsUnder("element"))
        .extracting(row -> row.get(0).replace("`", ""))
        .containsExactlyElementsOf(segment::fieldNames);
  }

  @Test
  void pageShowsAManifestAsItIsWritten() {
    ChecksummedJson.write(directory, "manifest-2.json", manifest().toJson());
    String text = new String(directory.bytes("manifest-2.json"), StandardCharsets.UTF_8);
    assertThat(String.join("\n", MANIFEST.block("json")) + "\n").isEqualTo(text);
  }

  @Test
  void writesAndReadsManifestsAsTheyWereReleased() {
    assertReleased("v1", manifest(TransactionState.NONE));
  }

  @Test
  void writesAndReadsManifestsWithWritersAsTheyWereReleased() {
    assertReleased("v2", manifest());
  }

  @Test
  void writesAndReadsStagedPartsAsTheyWereReleased() {
    StagedBatchHeader header = new StagedBatchHeader(OWNER, Duration.ofHours(1), 0, 0, true);
    ByteBuffer bytes = ByteBuffer.wrap(new byte[] {1, 2, 3});
    StagedPiece piece =
        StagedPiece.write(directory, 7, new Step.Stage(header, Optional.of("keys.idx"), bytes));
    TransactionState claimed =
        new Step.Claim("loader")
            .against(TransactionState.NONE.holding(new HeldBatch(header, List.of(piece))))
            .transactions();
    Step.Commit commit =
        new Step.Commit(new TransactionId("loader", 17), 1, CommitMode.REPLACE, List.of(OWNER));

    assertThat(directory.bytes(piece.file())).isEqualTo(GoldenFile.read("staged/v1/staged-7.bin"));
    assertThat(piece.read(directory)).isEqualTo(bytes);
    assertReleased("v3", manifest(commit.against(claimed).transactions()));
  }

  @Test
  void writesAndReadsDeletedWritersAsTheyWereReleased() {
    TransactionState deleted =
        new Step.DeleteWriters(List.of("loader")).against(manifest().transactions()).transactions();

    assertReleased(
        "v5", manifest(new Step.RaiseWriterLimit(32_768).against(deleted).transactions()));
  }

  @Test
  void writesAndReadsTheLedgerOfSharedSegmentsAsItWasReleased() {
    SharedSegment segment =
        new SharedSegment(new UUID(1, 2), OWNER, FileChecksum.ofHex(300, "0badcafe"), 4, 1200);
    SharedLedger ledger =
        new SharedLedger(
            List.of(segment), Optional.of(new SharedLedger.Job(new UUID(3, 4), 5)), 900, 1230, 0);

    assertReleased("v6", manifest(manifest().transactions().with(ledger)));
  }

  @Test
  void keepsTheEntryOfTheFirstUpload() {
    SharedLedger ledger = new SharedLedger(List.of(), Optional.empty(), 0, 1230, 1100);
    Manifest written = manifest(manifest().transactions().with(ledger));

    Manifest read = Manifest.ofJson(StoredJson.of(written.toJson(), "m"));

    assertThat(read.transactions().ledger().firstUpload()).isEqualTo(1100);
  }

  @Test
  void aManifestThatLacksItsWritersOrTheirNumbersIsDamaged() {
    ObjectNode json = manifest().toJson();
    json.putObject("writers").put("loader", 0);
    assertRefused(
        ErrorCode.DAMAGED_FILE, () -> Manifest.ofJson(StoredJson.of(json, "m")), "'loader'");
    json.remove("writers");
    assertRefused(
        ErrorCode.DAMAGED_FILE, () -> Manifest.ofJson(StoredJson.of(json, "m")), "writers");
  }

  private void assertReleased(String version, Manifest manifest) {
    byte[] golden = GoldenFile.read("manifest/" + version + "/manifest-2.json");
    ChecksummedJson.write(directory, "manifest-2.json", manifest.toJson());
    assertThat(directory.bytes("manifest-2.json")).isEqualTo(golden);
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, "manifest-2.json"), "golden");
    assertThat(Manifest.ofJson(json)).isEqualTo(manifest);
  }

  private ManifestDeletes writeDeletes() {
    return DeletesFile.write(
        directory, DeletesFile.name(3, 8), OWNER, 10, RoaringBitmap.bitmapOf(3));
  }

  private static Manifest manifest() {
    return manifest(
        TransactionState.NONE.with(
            Writers.NONE.after(new TransactionId("loader", 17), OptionalLong.empty())));
  }

  private static Manifest manifest(TransactionState transactions) {
    ManifestDeletes deletes =
        new ManifestDeletes("deletes-3-2.bin", 1, new FileChecksum(90, 0x01234567));
    return new Manifest(
        2,
        new LogPosition(5, 1234),
        transactions,
        0,
        4,
        List.of(
            new ManifestSegment(3, 10, new FileChecksum(612, 0x89abcdef), Optional.of(deletes))));
  }
}
