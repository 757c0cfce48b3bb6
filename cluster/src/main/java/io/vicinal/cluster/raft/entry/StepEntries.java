package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CommitMode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.shared.LedgerJson;
import io.vicinal.core.transaction.DocumentRules;
import io.vicinal.core.transaction.ForeignRows;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.StepOutcome;
import io.vicinal.core.transaction.TransactionJson;
import io.vicinal.protocol.json.Json;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;

/**
 * The steps of transactions as entries of a shard's log. Their first part is a JSON object; one
 * that stages has the bytes as a second. {@code docs/format/staging.md} has the fields.
 */
public final class StepEntries {
  private static final String WRITER = "writer";
  private static final String WRITERS = "writers";
  private static final String LIMIT = "limit";
  private static final String SCHEMA_ID = "schemaId";
  private static final String MODE = "mode";
  private static final String DOCUMENT_RULES = "documentRules";
  private static final String SEGMENT_FILE = "segmentFile";

  private StepEntries() {}

  /** The entry of a step. */
  public static LogEntry encode(Step step) {
    ObjectNode json = JsonPart.create();
    if (step instanceof Step.Stage stage) {
      TransactionJson.writeHeader(stage.header(), json);
      stage.segmentFile().ifPresent(file -> json.put(SEGMENT_FILE, file));
      return new LogEntry(
          feature(stage), EntryType.STAGE, List.of(JsonPart.encode(json), stage.content()));
    }
    if (step instanceof Step.Share share) {
      LedgerJson.write(share.change(), json);
      return JsonPart.entry(Feature.SHARED_SEGMENTS, EntryType.SHARE, json);
    }
    EntryType type = write(step, json);
    TransactionJson.writeTime(step.time(), json);
    if (step instanceof Step.Purge) {
      return JsonPart.entry(Feature.PURGES, type, json);
    }
    if (step instanceof Step.DeleteWriters || step instanceof Step.RaiseWriterLimit) {
      return JsonPart.entry(Feature.WRITER_ENTRIES, type, json);
    }
    if (step instanceof Step.Apply apply && apply.rules() != DocumentRules.BASIC) {
      json.put(DOCUMENT_RULES, apply.rules().name());
      return JsonPart.entry(Feature.DOCUMENT_RULES, type, json);
    }
    if (step instanceof Step.Append append && append.attempt().isPresent()) {
      TransactionJson.writeAttempt(append.attempt().get(), json);
      return JsonPart.entry(Feature.WRITE_ATTEMPTS, type, json);
    }
    Feature oldest = step instanceof Step.Append ? Feature.TABLES : Feature.STAGING;
    return JsonPart.entry(hasTime(step) ? Feature.TIMES : oldest, type, json);
  }

  private static boolean hasTime(Step step) {
    return step instanceof Step.Apply apply
        ? apply.decisions().stream().anyMatch(each -> each.time().isPresent())
        : step.time().isPresent();
  }

  /** Whether a step stages the first piece of an inverted file with cells. */
  public static boolean stagesCells(Step.Stage stage) {
    return stage
        .segmentFile()
        .filter(
            file -> SegmentCopies.beginsInvertedFile(file, stage.content(), IndexRevision.CELLS))
        .isPresent();
  }

  private static Feature feature(Step.Stage stage) {
    if (stage.header().role() == StagedBatchHeader.Role.UPLOAD) {
      return Feature.SHARED_SEGMENTS;
    }
    if (stagesCells(stage)) {
      return Feature.IVF_CELLS;
    }
    if (ForeignRows.isNamedBy(stage.segmentFile())) {
      return Feature.FOREIGN_ROWS;
    }
    if (stage.header().schemaId() > 0) {
      return Feature.SCHEMA_IDS;
    }
    if (stage.segmentFile().isEmpty() && EntryBatchFormat.isExtended(stage.content())) {
      return Feature.EXTENDED_BATCHES;
    }
    return stage.header().role() == StagedBatchHeader.Role.PLAIN ? Feature.STAGING : Feature.TABLES;
  }

  private static EntryType write(Step step, ObjectNode json) {
    if (step instanceof Step.Commit commit) {
      json.put(WRITER, commit.transaction().writer()).put("number", commit.transaction().number());
      json.put("epoch", commit.epoch()).put(MODE, commit.mode().name());
      TransactionJson.writeParts(commit.parts(), json);
      TransactionJson.writeProperties(commit.transaction().properties(), json);
      return EntryType.DECIDE;
    } else if (step instanceof Step.Append append) {
      TransactionJson.writeParts(append.parts(), json.put(MODE, CommitMode.APPEND.name()));
      return EntryType.DECIDE;
    } else if (step instanceof Step.Discard discard) {
      TransactionJson.writeParts(discard.parts(), json);
      return EntryType.DECIDE;
    } else if (step instanceof Step.Claim claim) {
      json.put(WRITER, claim.writer());
      return EntryType.CLAIM;
    } else if (step instanceof Step.DeleteWriters deletion) {
      ArrayNode writers = json.putArray(WRITERS);
      deletion.writers().forEach(writer -> writers.addObject().put(WRITER, writer));
      return EntryType.DELETE_WRITERS;
    } else if (step instanceof Step.RaiseWriterLimit raise) {
      json.put(LIMIT, raise.limit());
      return EntryType.RAISE_WRITER_LIMIT;
    } else if (step instanceof Step.Apply apply) {
      TransactionJson.writeDecisions(apply.decisions(), json);
      return EntryType.APPLY;
    } else if (step instanceof Step.Purge purge) {
      json.put(SCHEMA_ID, purge.schemaId());
      return EntryType.PURGE;
    }
    json.put("commit", ((Step.Finish) step).commit());
    return EntryType.FINISH;
  }

  /**
   * The inverse of {@link #encode}; staged bytes are a view of the entry's.
   *
   * @throws DamagedFileException when it is no step
   */
  public static Step decode(LogEntry entry, String location) {
    int expected = entry.type() == EntryType.STAGE ? 2 : 1;
    if (entry.parts().size() != expected) {
      throw new DamagedFileException(
          location, 0, expected + " parts", entry.parts().size() + " parts");
    }
    StoredJson json = JsonPart.decode(LogEntry.of(entry.type(), entry.parts().get(0)), location);
    return switch (entry.type()) {
      case STAGE ->
          new Step.Stage(
              TransactionJson.readHeader(json), json.findText(SEGMENT_FILE), entry.parts().get(1));
      case DECIDE ->
          json.findText(MODE).isPresent()
              ? commit(json).at(TransactionJson.readTime(json))
              : new Step.Discard(TransactionJson.readParts(json));
      case CLAIM -> new Step.Claim(json.text(WRITER));
      case DELETE_WRITERS ->
          new Step.DeleteWriters(
              json.list(WRITERS).stream().map(each -> each.text(WRITER)).toList());
      case RAISE_WRITER_LIMIT -> new Step.RaiseWriterLimit(json.integer(LIMIT));
      case APPLY ->
          new Step.Apply(
              TransactionJson.readDecisions(json),
              json.node().has(DOCUMENT_RULES)
                  ? json.constant(DOCUMENT_RULES, DocumentRules.class)
                  : DocumentRules.BASIC);
      case FINISH -> new Step.Finish(json.number("commit"));
      case PURGE -> new Step.Purge(json.integer(SCHEMA_ID), TransactionJson.readTime(json));
      case SHARE -> new Step.Share(LedgerJson.readChange(json));
      default -> throw json.damaged("a step of a transaction", entry.type().name());
    };
  }

  private static Step commit(StoredJson json) {
    if (json.findText(WRITER).isEmpty()) {
      return new Step.Append(
          TransactionJson.readParts(json), OptionalLong.empty(), TransactionJson.findAttempt(json));
    }
    return new Step.Commit(
        new TransactionId(
            json.text(WRITER), json.number("number"), TransactionJson.readProperties(json)),
        json.number("epoch"),
        json.constant(MODE, CommitMode.class),
        TransactionJson.readParts(json));
  }

  /** An outcome as the result of an entry. */
  public static ByteBuffer result(StepOutcome outcome) {
    return ByteBuffer.wrap(Json.write(outcome));
  }

  /**
   * The inverse of {@link #result}.
   *
   * @throws VicinalException that of the conflict, if the step was refused
   */
  public static StepOutcome outcome(ByteBuffer result) {
    byte[] bytes = new byte[result.remaining()];
    result.duplicate().get(bytes);
    StepOutcome outcome = Json.read(bytes, StepOutcome.class, "the result of an entry");
    if (outcome.conflict() != null) {
      throw outcome.conflict().error();
    }
    return outcome;
  }
}
