package io.vicinal.core.engine.write;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Transactions in entries, and {@code docs/format/transaction.md} compared with the code. */
class EntryBatchTest {
  private static final TransactionId ID = new TransactionId("loader", 17);
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of());
  private static final WriteBatches LAYOUT = WriteBatches.of(SCHEMA);
  private static final List<Mutation> CHANGES =
      List.of(new Mutation.Upsert(VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 2))));

  private final BufferAllocator allocator = new RootAllocator();
  private final VectorSchemaRoot changes = LAYOUT.encode(CHANGES, allocator);
  private final EntryBatch batch = EntryBatch.of(ID, changes);

  @AfterEach
  void close() {
    changes.close();
    allocator.close();
  }

  @Test
  void pageHasTheOffsetsAndTheBytesOfAHeader() {
    FormatPage page = FormatPage.read("transaction.md");
    assertThat(page.fields("Layout"))
        .containsExactly(
            new FormatPage.Field("marker", EntryBatchFormat.MARKER_OFFSET, Integer.BYTES),
            new FormatPage.Field(
                "writer length", EntryBatchFormat.WRITER_LENGTH_OFFSET, Integer.BYTES),
            new FormatPage.Field("number", EntryBatchFormat.NUMBER_OFFSET, Long.BYTES));
    assertThat(page.hexDump()).isEqualTo(FormatPage.hexDumpOf(EntryBatchFormat.header(ID)));
  }

  @Test
  void aGuardHasTheBytesOfItsPageAndIsDamagedIfCut() {
    WriteGuard guard = new WriteGuard("id < 7");
    ByteBuffer bytes =
        EntryBatchFormat.encode(new EntryBatch(changes, Optional.empty(), Optional.of(guard)));
    EntryBatch read = decode(bytes);
    read.changes().close();

    assertThat(read.guard()).contains(guard);
    assertThat(FormatPage.read("guard.md").hexDump())
        .isEqualTo(FormatPage.hexDumpOf(EntryBatchFormat.header(guard)));
    assertRefused(ErrorCode.DAMAGED_FILE, () -> decode(bytes.slice(0, 10)), "1..2 bytes");
  }

  @Test
  void theGuardOfABackfillNamesItsColumnsAndIsDamagedIfCut() {
    WriteGuard guard = WriteGuard.ofBackfill("w", "é");
    ByteBuffer bytes =
        EntryBatchFormat.encode(new EntryBatch(changes, Optional.empty(), Optional.of(guard)));
    EntryBatch read = decode(bytes);
    read.changes().close();

    assertThat(read.guard()).contains(guard);
    assertThat(EntryBatchFormat.header(guard))
        .asHexString()
        .isEqualTo("5646494C" + "01000000" + "77" + "02000000" + "C3A9");
    assertRefused(ErrorCode.DAMAGED_FILE, () -> decode(bytes.slice(0, 11)), "a column");
  }

  @Test
  void onlyABatchWithAMergeHasTheExtensionHeaderOfItsPage() {
    List<Mutation> merges = List.of(merge(1));
    byte[] golden = GoldenFile.read("extension/v1/merges.bin");
    FormatPage page = FormatPage.read("extension.md");
    try (VectorSchemaRoot rows = LAYOUT.encode(merges, allocator)) {
      ByteBuffer bytes = EntryBatchFormat.encode(EntryBatch.of(ID, rows));
      EntryBatch read = decode(bytes);
      try (VectorSchemaRoot decoded = read.changes()) {
        assertThat(LAYOUT.decode(decoded)).isEqualTo(merges);
      }
      assertThat(read.transaction()).contains(ID);
      assertThat(bytes.slice(0, golden.length)).isEqualTo(ByteBuffer.wrap(golden));
      assertRefused(
          ErrorCode.FORMAT_TOO_NEW,
          () -> decode(bytes.put(ExtensionHeader.FEATURES_OFFSET + 1, (byte) 2)));
    }
    assertThat(page.hexDump()).isEqualTo(FormatPage.hexDumpOf(golden));
    assertThat(page.fields("Layout"))
        .contains(new FormatPage.Field("features", ExtensionHeader.FEATURES_OFFSET, Integer.BYTES));
    assertThat(EntryBatchFormat.isExtended(EntryBatchFormat.encode(batch))).isFalse();
  }

  @Test
  void theExtensionHeaderHoldsTheTimeAndTheProperties() {
    EntryBatch described =
        EntryBatch.of(new TransactionId("w", 1, Map.of("k", "vv")), batch.changes())
            .at(OptionalLong.of(258));
    ByteBuffer bytes = EntryBatchFormat.encode(described);

    EntryBatch read = decode(bytes);
    read.changes().close();

    assertThat(read.transaction()).isEqualTo(described.transaction());
    assertThat(read.time()).hasValue(258);
    assertThat(EntryBatchFormat.extension(described))
        .asHexString()
        .isEqualTo(
            "564558540C000000" + "0201000000000000" + "01000000" + "010000006B" + "020000007676");
    assertRefused(
        ErrorCode.DAMAGED_FILE, () -> decode(bytes.slice(0, 30)), "more bytes of a header");
  }

  @Test
  void theExtensionHeaderNamesTheRulesForDocumentsOnlyWhereTheyMatter() {
    EntryBatch whole = batch.under(DocumentRules.WHOLE_DOCUMENTS);

    EntryBatch read = decode(EntryBatchFormat.encode(whole));
    read.changes().close();

    assertThat(read.rules()).isEqualTo(DocumentRules.WHOLE_DOCUMENTS);
    assertThat(EntryBatchFormat.extension(whole)).asHexString().isEqualTo("5645585480000000");
    assertThat(EntryBatchFormat.extension(batch.under(DocumentRules.REPLACEMENTS))).isEmpty();
  }

  /** No validator looks at the columns that a row does not name. */
  @Test
  void aMergeInsertsNothingOfTheColumnsThatItDoesNotName() {
    CollectionSchema schema = SCHEMA.withAttributes(List.of(new Attribute("n", ScalarType.INT64)));
    try (CollectionEngine engine =
            CollectionEngine.open(
                FaultyDirectory.create(),
                SchemaHistory.of(schema),
                EngineOptions.singleThreaded(),
                allocator);
        VectorSchemaRoot rows = WriteBatches.of(schema).encode(List.of(merge(1)), allocator)) {
      ((BigIntVector) rows.getVector("n")).set(0, 7);

      engine.apply(LogPosition.of(1), List.of(EntryBatch.of(rows)));

      assertThat(engine.reader().get(List.of(RecordId.of(1)), Projection.ALL))
          .containsExactly(merge(1).changes());
    }
  }

  private static Mutation.Merge merge(long id) {
    return new Mutation.Merge(VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 2)));
  }

  @Test
  void aGuardSeesTheEarlierBatchesOfItsEntry() {
    try (CollectionEngine engine = open(FaultyDirectory.create());
        VectorSchemaRoot delete =
            LAYOUT.encode(List.of(new Mutation.Delete(RecordId.of(1))), allocator)) {
      Function<String, EntryBatch> where =
          sql -> new EntryBatch(delete, Optional.empty(), Optional.of(new WriteGuard(sql)));

      assertThat(
              engine.apply(
                  LogPosition.of(1), List.of(batch, where.apply("id > 7"), where.apply("id < 7"))))
          .map(outcome -> outcome.result().deleted())
          .containsExactly(0L, 0L, 1L);
    }
  }

  @Test
  void writesAndReadsHeadersAsTheyWereReleased() {
    ByteBuffer released =
        BatchMessages.encode(GoldenFile.read("transaction/v1/header.bin"), changes);
    assertThat(EntryBatchFormat.encode(batch)).isEqualTo(released);
    EntryBatch read = decode(released);
    try (VectorSchemaRoot rows = read.changes()) {
      assertThat(read.transaction()).contains(ID);
      assertThat(LAYOUT.decode(rows)).isEqualTo(CHANGES);
    }
  }

  @Test
  void aHeaderThatIsCutOrHasNoWriterIsDamage() {
    ByteBuffer bytes = EntryBatchFormat.encode(batch);
    int writer = EntryBatchFormat.WRITER_OFFSET;
    assertRefused(ErrorCode.DAMAGED_FILE, () -> decode(bytes.slice(0, writer + 2)), "1..2 bytes");
    assertRefused(ErrorCode.DAMAGED_FILE, () -> decode(bytes.put(writer, (byte) ' ')), "' oader'");
  }

  @Test
  void aReplayIsRecognisedInTheSameEntryAndByACopyOfTheState() {
    FaultyDirectory copy = FaultyDirectory.create();
    try (CollectionEngine engine = open(FaultyDirectory.create())) {
      assertThat(engine.apply(LogPosition.of(1), List.of(batch, batch)))
          .extracting(BatchOutcome::result)
          .containsExactly(new WriteResult(1, 1, 0), WriteResult.ofReplay(1));
      engine.copyState(copy);
    }
    try (CollectionEngine replica = open(copy)) {
      assertThat(replica.apply(LogPosition.of(2), List.of(batch)))
          .containsExactly(BatchOutcome.of(WriteResult.ofReplay(2)));
    }
  }

  private CollectionEngine open(FaultyDirectory directory) {
    return CollectionEngine.open(
        directory, SchemaHistory.of(SCHEMA), EngineOptions.singleThreaded(), allocator);
  }

  private EntryBatch decode(ByteBuffer bytes) {
    return EntryBatchFormat.decode(bytes, LAYOUT.schemas(), allocator, "here");
  }
}
