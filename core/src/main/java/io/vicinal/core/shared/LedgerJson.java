package io.vicinal.core.shared;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.UUID;

/**
 * Reads and writes the ledger in manifests, and its changes in log entries; {@code
 * docs/format/shared.md} has the fields. What cannot be read is a {@link DamagedFileException}.
 */
public final class LedgerJson {
  private static final String ACTION = "action";
  private static final String JOB = "job";
  private static final String RETIRED = "retired";
  private static final String SEGMENT = "segment";
  private static final String SEGMENTS = "segments";
  private static final String SOURCE = "source";
  private static final String GROUP = "group";
  private static final String PURGED = "purged";
  private static final String FIRST_UPLOAD = "firstUpload";
  private static final String SWEPT = "swept";

  private enum Action {
    BEGIN,
    PUBLISH,
    RETIRE,
    PURGED,
    END
  }

  private LedgerJson() {}

  /** Adds the fields of a ledger to an object. */
  public static void write(SharedLedger ledger, ObjectNode json) {
    ArrayNode segments = json.putArray(SEGMENTS);
    ledger.segments().forEach(segment -> write(segment, segments.addObject()));
    ledger
        .job()
        .ifPresent(
            job -> json.putObject("open").put(JOB, job.id().toString()).put("term", job.term()));
    json.put(PURGED, ledger.purged()).put("changed", ledger.changed());
    if (ledger.firstUpload() > 0) {
      json.put(FIRST_UPLOAD, ledger.firstUpload());
    }
  }

  /** Adds the fields of a change to an object. */
  public static void write(LedgerChange change, ObjectNode json) {
    if (change instanceof LedgerChange.Begin begin) {
      json.put(ACTION, Action.BEGIN.name()).put(JOB, begin.job().toString());
    } else if (change instanceof LedgerChange.Publish publish) {
      write(publish.segment(), json.put(ACTION, Action.PUBLISH.name()).putObject(SEGMENT));
      writeRetired(publish.retired(), json);
    } else if (change instanceof LedgerChange.Retire retire) {
      writeRetired(retire.jobs(), json.put(ACTION, Action.RETIRE.name()));
    } else if (change instanceof LedgerChange.Purged purged) {
      json.put(ACTION, Action.PURGED.name()).put(PURGED, purged.entry());
    } else {
      json.put(ACTION, Action.END.name()).put(SWEPT, ((LedgerChange.End) change).swept());
    }
  }

  private static void write(SharedSegment segment, ObjectNode json) {
    json.put(JOB, segment.job().toString()).put("uuid", segment.uuid().toString());
    json.putObject("descriptor")
        .put("length", segment.descriptor().length())
        .put("crc32c", segment.descriptor().hex());
    json.put("files", segment.files()).put("position", segment.position());
    segment
        .source()
        .ifPresent(folder ->
            json.putObject(SOURCE)
                .put(GROUP, folder.group().toString())
                .put(JOB, folder.job().toString()));
  }

  private static void writeRetired(List<UUID> jobs, ObjectNode json) {
    ArrayNode list = json.putArray(RETIRED);
    jobs.forEach(job -> list.addObject().put(JOB, job.toString()));
  }

  /** Reads a ledger. */
  public static SharedLedger readLedger(StoredJson json) {
    return new SharedLedger(
        json.list(SEGMENTS).stream().map(LedgerJson::readSegment).toList(),
        json.findObject("open").map(job -> new SharedLedger.Job(job.uuid(JOB), job.number("term"))),
        json.number(PURGED),
        json.number("changed"),
        json.numberOr(FIRST_UPLOAD, 0));
  }

  /** Reads a change. */
  public static LedgerChange readChange(StoredJson json) {
    return switch (json.constant(ACTION, Action.class)) {
      case BEGIN -> new LedgerChange.Begin(json.uuid(JOB));
      case PUBLISH ->
          new LedgerChange.Publish(readSegment(json.object(SEGMENT)), readRetired(json));
      case RETIRE -> new LedgerChange.Retire(readRetired(json));
      case PURGED -> new LedgerChange.Purged(json.number(PURGED));
      case END -> new LedgerChange.End(json.number(SWEPT));
    };
  }

  private static SharedSegment readSegment(StoredJson json) {
    return new SharedSegment(
        json.uuid(JOB),
        json.uuid("uuid"),
        json.object("descriptor").checksum(),
        json.integer("files"),
        json.number("position"),
        json.findObject(SOURCE).map(folder -> new JobFolder(folder.uuid(GROUP), folder.uuid(JOB))));
  }

  private static List<UUID> readRetired(StoredJson json) {
    return json.list(RETIRED).stream().map(each -> each.uuid(JOB)).toList();
  }
}
