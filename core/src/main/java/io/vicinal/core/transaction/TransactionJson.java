package io.vicinal.core.transaction;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.shared.LedgerJson;
import io.vicinal.core.shared.SharedLedger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Reads and writes the transaction state in manifests and log entries; {@code
 * docs/format/staging.md} has the fields. What cannot be read is a {@link DamagedFileException}.
 */
public final class TransactionJson {
  private static final String SEGMENT_FILE = "segmentFile";

  private static final String ROLE = "role";
  private static final String SCHEMA_ID = "schemaId";

  private static final String MICROS = "micros";
  private static final String PROPERTIES = "properties";
  private static final String SUMMARIES = "summaries";
  private static final String ATTEMPT = "attempt";
  private static final String FENCES = "fences";
  private static final String SHARED = "shared";
  private static final String WRITER_LIMIT = "writerLimit";
  private static final String DELETED_WRITERS = "deletedWriters";

  private TransactionJson() {}

  /** Whether a transaction state has a time, which older releases would lose. */
  public static boolean hasTimes(TransactionState transactions) {
    return !transactions.time().equals(LogTime.NONE)
        || transactions.writers().hasSummaries()
        || transactions.unfinished().stream().anyMatch(each -> each.time().isPresent());
  }

  /** Whether releases before 0.4.0 would admit other writers than a transaction state does. */
  public static boolean hasDeletedWritersOrRaisedLimit(TransactionState transactions) {
    Writers writers = transactions.writers();
    return writers.deleted().size() > 0 || writers.limit() != TransactionId.MAX_WRITERS;
  }

  /** Writes the time of a commit, if it has one. */
  public static void writeTime(OptionalLong time, ObjectNode json) {
    time.ifPresent(micros -> json.put(MICROS, micros));
  }

  /** The inverse of {@link #writeTime}. */
  public static OptionalLong readTime(StoredJson json) {
    return json.node().has(MICROS) ? OptionalLong.of(json.number(MICROS)) : OptionalLong.empty();
  }

  /** Writes the properties of a commit, if it has any. */
  public static void writeProperties(Map<String, String> properties, ObjectNode json) {
    if (!properties.isEmpty()) {
      properties.forEach(json.putObject(PROPERTIES)::put);
    }
  }

  /** The inverse of {@link #writeProperties}. */
  public static Map<String, String> readProperties(StoredJson json) {
    return json.findObject(PROPERTIES).map(StoredJson::texts).orElseGet(Map::of);
  }

  /** Writes the attempt that a write belongs to. */
  public static void writeAttempt(WriteAttempt attempt, ObjectNode json) {
    json.put(ATTEMPT, attempt.toString());
  }

  /** The inverse of {@link #writeAttempt}; empty if none was written. */
  public static Optional<WriteAttempt> findAttempt(StoredJson json) {
    return json.node().has(ATTEMPT) ? Optional.of(readAttempt(json)) : Optional.empty();
  }

  private static WriteAttempt readAttempt(StoredJson json) {
    String text = json.text(ATTEMPT);
    try {
      return WriteAttempt.parse(text);
    } catch (VicinalException e) {
      DamagedFileException damage = json.damaged("a write attempt", text);
      damage.addSuppressed(e);
      throw damage;
    }
  }

  private static void writeFences(AttemptFences fences, ObjectNode json) {
    if (!fences.equals(AttemptFences.NONE)) {
      ArrayNode list = json.putArray(FENCES);
      fences.oldestFirst().forEach(fence -> writeAttempt(fence, list.addObject()));
    }
  }

  private static AttemptFences readFences(StoredJson json) {
    return json.node().has(FENCES)
        ? new AttemptFences(json.list(FENCES).stream().map(TransactionJson::readAttempt).toList())
        : AttemptFences.NONE;
  }

  private static void writeTimes(LogTime time, WriterListing writers, ObjectNode json) {
    json.putObject("time").put(MICROS, time.micros()).put("exact", time.isExact());
    ObjectNode summaries = json.putObject(SUMMARIES);
    writers
        .summaries()
        .forEach((writer, summary) ->
            writeProperties(
                summary.properties(), summaries.putObject(writer).put(MICROS, summary.micros())));
  }

  private static SortedMap<String, Writers.Summary> readSummaries(StoredJson json) {
    SortedMap<String, Writers.Summary> summaries = new TreeMap<>();
    if (json.node().has(SUMMARIES)) {
      json.objects(SUMMARIES)
          .forEach((writer, each) ->
              summaries.put(
                  writer, new Writers.Summary(each.number(MICROS), readProperties(each))));
    }
    return summaries;
  }

  /** Whether the numbers of the writers are all that a transaction state has. */
  public static boolean hasNumbersOnly(TransactionState transactions) {
    return transactions.applied() == 0
        && transactions.isIdle()
        && transactions.fences().equals(AttemptFences.NONE)
        && !transactions.writers().hasEpochs();
  }

  /** Writes the numbers of the writers. */
  public static void writeNumbers(TransactionState transactions, ObjectNode json) {
    transactions.writers().listing().numbers().forEach(json.putObject("writers")::put);
  }

  /** The inverse of {@link #writeNumbers}. */
  public static TransactionState readNumbers(StoredJson json) {
    WriterListing listing =
        new WriterListing(numbers(json.object("writers")), new TreeMap<>(), new TreeMap<>());
    return TransactionState.NONE.with(
        Writers.of(listing, DeletedWriters.NONE, TransactionId.MAX_WRITERS));
  }

  /** Writes all of a transaction state. */
  public static void write(TransactionState transactions, ObjectNode json) {
    WriterListing listing = transactions.writers().listing();
    listing.numbers().forEach(json.putObject("writers")::put);
    listing.epochs().forEach(json.putObject("epochs")::put);
    if (hasDeletedWritersOrRaisedLimit(transactions)) {
      json.put(WRITER_LIMIT, transactions.writers().limit());
      json.put(DELETED_WRITERS, transactions.writers().deleted().toBase64());
    }
    json.put("commit", transactions.applied()).put("visible", transactions.visible());
    if (hasTimes(transactions)) {
      writeTimes(transactions.time(), listing, json);
    }
    writeFences(transactions.fences(), json);
    if (!transactions.ledger().equals(SharedLedger.NONE)) {
      LedgerJson.write(transactions.ledger(), json.putObject(SHARED));
    }
    writeDecisions(transactions.unfinished(), json);
    ArrayNode parts = json.putArray("staged");
    for (HeldBatch part : transactions.parts().values()) {
      ObjectNode held = parts.addObject();
      writeHeader(part.header(), held);
      ArrayNode pieces = held.putArray("pieces");
      part.pieces().forEach(piece -> writePiece(piece, pieces.addObject()));
    }
  }

  /** The inverse of {@link #write}. */
  public static TransactionState read(StoredJson json) {
    SortedMap<UUID, HeldBatch> parts = new TreeMap<>();
    for (StoredJson held : json.list("staged")) {
      StagedBatchHeader header = readHeader(held);
      parts.put(
          header.id(),
          new HeldBatch(
              header, held.list("pieces").stream().map(TransactionJson::readPiece).toList()));
    }
    LogTime time =
        json.findObject("time")
            .map(each -> new LogTime(each.number(MICROS), each.flag("exact")))
            .orElse(LogTime.NONE);
    return new TransactionState(
        readWriters(json),
        json.number("commit"),
        json.number("visible"),
        readDecisions(json),
        parts,
        time,
        readFences(json),
        json.findObject(SHARED).map(LedgerJson::readLedger).orElse(SharedLedger.NONE));
  }

  private static Writers readWriters(StoredJson json) {
    WriterListing listing =
        new WriterListing(
            numbers(json.object("writers")), numbers(json.object("epochs")), readSummaries(json));
    return json.node().has(WRITER_LIMIT) || json.node().has(DELETED_WRITERS)
        ? Writers.of(listing, readDeletedWriters(json), json.integer(WRITER_LIMIT))
        : Writers.of(listing, DeletedWriters.NONE, TransactionId.MAX_WRITERS);
  }

  private static DeletedWriters readDeletedWriters(StoredJson json) {
    try {
      return DeletedWriters.ofBase64(json.text(DELETED_WRITERS));
    } catch (IllegalArgumentException e) {
      DamagedFileException damage =
          json.damaged("digests of 8 bytes in '" + DELETED_WRITERS + "'", "other text");
      damage.addSuppressed(e);
      throw damage;
    }
  }

  /** Writes decisions. */
  public static void writeDecisions(List<CommitDecision> decisions, ObjectNode json) {
    ArrayNode list = json.putArray("decisions");
    for (CommitDecision each : decisions) {
      ObjectNode decision =
          list.addObject().put("commit", each.number()).put("action", each.action().name());
      writeParts(each.parts(), decision);
      writeTime(each.time(), decision);
    }
  }

  /** The inverse of {@link #writeDecisions}. */
  public static List<CommitDecision> readDecisions(StoredJson json) {
    return json.list("decisions").stream().map(TransactionJson::readDecision).toList();
  }

  private static CommitDecision readDecision(StoredJson json) {
    return new CommitDecision(
        json.number("commit"),
        json.constant("action", CommitDecision.Action.class),
        readParts(json),
        json.node().has(MICROS) ? json.number(MICROS) : null);
  }

  /** Writes the ids of parts. */
  public static void writeParts(List<UUID> parts, ObjectNode json) {
    ArrayNode list = json.putArray("parts");
    parts.forEach(part -> list.addObject().put("id", part.toString()));
  }

  /** The inverse of {@link #writeParts}. */
  public static List<UUID> readParts(StoredJson json) {
    return json.list("parts").stream().map(part -> part.uuid("id")).toList();
  }

  /** Writes the header of a part. */
  public static void writeHeader(StagedBatchHeader header, ObjectNode json) {
    json.put("id", header.id().toString()).put("keepForMillis", header.keepFor().toMillis());
    json.put("changeBytes", header.changeBytes()).put("heapBytes", header.heapBytes());
    json.put("registration", header.isRegistration());
    if (header.role() != StagedBatchHeader.Role.PLAIN) {
      json.put(ROLE, header.role().name());
    }
    if (header.schemaId() > 0) {
      json.put(SCHEMA_ID, header.schemaId());
    }
  }

  /** The inverse of {@link #writeHeader}. */
  public static StagedBatchHeader readHeader(StoredJson json) {
    return new StagedBatchHeader(
        json.uuid("id"),
        Duration.ofMillis(json.number("keepForMillis")),
        json.number("changeBytes"),
        json.number("heapBytes"),
        json.flag("registration"),
        json.node().has(ROLE)
            ? json.constant(ROLE, StagedBatchHeader.Role.class)
            : StagedBatchHeader.Role.PLAIN,
        Math.toIntExact(json.numberOr(SCHEMA_ID, 0)));
  }

  private static void writePiece(StagedPiece piece, ObjectNode json) {
    json.put("entry", piece.entry());
    piece.segmentFile().ifPresent(file -> json.put(SEGMENT_FILE, file));
    json.put("length", piece.checksum().length()).put("crc32c", piece.checksum().hex());
  }

  private static StagedPiece readPiece(StoredJson json) {
    return new StagedPiece(json.number("entry"), json.findText(SEGMENT_FILE), json.checksum());
  }

  private static SortedMap<String, Long> numbers(StoredJson json) {
    SortedMap<String, Long> numbers = new TreeMap<>();
    json.node().fieldNames().forEachRemaining(writer -> numbers.put(writer, number(json, writer)));
    return numbers;
  }

  private static long number(StoredJson json, String writer) {
    long number = json.number(writer);
    if (number < 1) {
      throw json.damaged("a number of 1 or more of '" + writer + "'", Long.toString(number));
    }
    return number;
  }
}
