package io.vicinal.core.engine.recall;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what the checks of a shard's real queries have found, so that a restart does not lower its
 * recall. Without the file, the next check finds the same again, so no failure here is an error.
 * Thread safe. The file is described in docs/format/recall.md.
 */
public final class RecallFile implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(RecallFile.class);

  /** In the engine's directory. */
  static final String FILE = "recall.json";

  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** The goals without a recall. Release 0.3.0 would ignore a file that has them in "goals". */
  private static final String UNCONFIRMED = "unconfirmed";

  /** Null once it is closed. */
  private @Nullable StorageDirectory directory;

  private RecallFile(@Nullable StorageDirectory directory) {
    this.directory = directory;
  }

  /** The file of an engine's directory, which need not exist. */
  public static RecallFile in(StorageDirectory directory) {
    return new RecallFile(directory);
  }

  /** One that keeps nothing. */
  static RecallFile none() {
    return new RecallFile(null);
  }

  /** The goals of each column, by its id. */
  synchronized Map<Integer, Map<RecallGoal, ObservedRecall>> read() {
    StorageDirectory home = directory;
    Map<Integer, Map<RecallGoal, ObservedRecall>> columns = new HashMap<>();
    if (home == null) {
      return columns;
    }
    try {
      if (home.exists(FILE)) {
        StoredJson json =
            StoredJson.of(ChecksummedJson.read(home, FILE), home.location() + "/" + FILE);
        json.requireVersion(VERSIONS);
        List<StoredJson> goals = new ArrayList<>(json.list("goals"));
        if (json.node().has(UNCONFIRMED)) {
          goals.addAll(json.list(UNCONFIRMED));
        }
        for (StoredJson goal : goals) {
          columns
              .computeIfAbsent(goal.integer("column"), id -> new HashMap<>())
              .put(
                  new RecallGoal(
                      new SearchEffort.RecallTarget(goal.decimal("target")),
                      goal.integer("k"),
                      (int) goal.numberOr("leastEf", 0)),
                  observed(goal));
        }
      }
      return columns;
    } catch (VicinalException e) {
      logger.warn("recall targets are widened again after the next check: {}", e.getMessage());
      return new HashMap<>();
    }
  }

  /** Release 0.3.0 stored no time. Its widening is used, but its recall is not reported. */
  private static ObservedRecall observed(StoredJson goal) {
    return new ObservedRecall(
        goal.node().has("widening") ? goal.decimal("widening") : Double.POSITIVE_INFINITY,
        goal.node().has("checkedAt")
            ? Optional.of(
                new CheckedRecall(
                    goal.decimal("recall"), Instant.ofEpochMilli(goal.number("checkedAt"))))
            : Optional.empty());
  }

  /** Replaces the content by these goals. */
  synchronized void write(Map<Integer, Map<RecallGoal, ObservedRecall>> columns) {
    if (directory == null) {
      return;
    }
    ObjectNode json = ChecksummedJson.create().put("formatVersion", VERSIONS.newest());
    ArrayNode confirmed = json.putArray("goals");
    ArrayNode unconfirmed = json.putArray(UNCONFIRMED);
    columns.forEach((column, goals) ->
        goals.forEach((goal, found) ->
            add(found.recall().isPresent() ? confirmed : unconfirmed, column, goal, found)));
    try {
      ChecksummedJson.write(directory, FILE, json);
    } catch (VicinalException e) {
      logger.warn("a restart will forget how far recall targets are widened: {}", e.getMessage());
    }
  }

  private static void add(ArrayNode list, int column, RecallGoal goal, ObservedRecall found) {
    ObjectNode json =
        list.addObject()
            .put("column", column)
            .put("target", goal.target().recall())
            .put("k", goal.k())
            .put("leastEf", goal.leastEf());
    if (found.recall().isPresent()) {
      CheckedRecall checked = found.recall().get();
      json.put("recall", checked.recall()).put("checkedAt", checked.checkedAt().toEpochMilli());
    }
    if (Double.isFinite(found.widening())) {
      json.put("widening", found.widening());
    }
  }

  /** Waits for a write, and ignores later ones: the directory may then be deleted or replaced. */
  @Override
  public synchronized void close() {
    directory = null;
  }
}
