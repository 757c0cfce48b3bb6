package io.vicinal.spark.sync;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TableSettings;
import io.vicinal.spark.checkpoint.SyncCheckpoint;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.write.WriteSettings;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The options of a sync.
 *
 * @param given those of the call: its own, table properties, and options of writes
 * @param write with the defaults of the catalog
 * @param mayCreate whether a target that does not exist is created
 */
public record SyncOptions(CaseInsensitiveStringMap given, WriteSettings write, boolean mayCreate) {
  static final String COLUMNS = "columns";
  static final String EMBED = "embed";
  static final String EMBED_INTO = "embed-into";
  static final String EMBED_MODEL = "embed-model";
  private static final String EMBED_CHECKPOINT = "embed-checkpoint";

  /** Whether all rows are loaded, whatever the collection holds. */
  public static final String RELOAD = "reload";

  private static final List<String> OWN =
      List.of(COLUMNS, EMBED, EMBED_INTO, EMBED_MODEL, EMBED_CHECKPOINT, RELOAD);
  private static final List<TableOption> OF_WRITES =
      List.of(
          TableOption.ON_ERROR,
          TableOption.DEAD_LETTER_PATH,
          TableOption.DISTRIBUTION_MODE,
          TableOption.WRITE_TASKS,
          TableOption.WRITE_THREADS,
          TableOption.WRITE_BUFFER,
          TableOption.WRITE_BATCH_ROWS,
          TableOption.WRITE_KEEP);

  private static final List<TableOption> OF_DIRECTORIES =
      List.of(
          TableOption.LARGE_DIRECTORY,
          TableOption.SEGMENT_SIZE,
          TableOption.IVF_VERSION,
          TableOption.KEEP_VERSIONS);

  /** Reads the options of a call, and refuses unknown ones. */
  public static SyncOptions of(Map<String, String> call, CaseInsensitiveStringMap catalog) {
    return of(call, catalog, OF_WRITES, name -> false);
  }

  /** The same for a directory, which also takes options of its own and of Hadoop. */
  public static SyncOptions ofDirectory(
      Map<String, String> call, CaseInsensitiveStringMap catalog) {
    ForeignOptions.refuseExpiry(new CaseInsensitiveStringMap(call));
    List<TableOption> known = Stream.concat(OF_WRITES.stream(), OF_DIRECTORIES.stream()).toList();
    return of(call, catalog, known, ForeignOptions::isOfHadoop);
  }

  private static SyncOptions of(
      Map<String, String> call,
      CaseInsensitiveStringMap catalog,
      List<TableOption> known,
      Predicate<String> isOther) {
    CaseInsensitiveStringMap given = new CaseInsensitiveStringMap(call);
    for (String name : call.keySet()) {
      if (OWN.stream().noneMatch(name::equalsIgnoreCase)
          && !isOther.test(name)
          && known.stream().noneMatch(option -> option.isNamed(name))
          && !TableProperties.isDefining(name)
          && !TableSettings.isSetting(name)) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            ("option '%s' of sync is unknown; expected one of %s or %s, or a table property such"
                    + " as 'primary-key'")
                .formatted(Printable.of(name), OWN, known.stream().map(TableOption::key).toList()));
      }
    }
    for (String flag : List.of(RELOAD, EMBED_CHECKPOINT)) {
      String value = given.getOrDefault(flag, "false");
      if (!value.matches("(?i)true|false")) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "option '%s' is '%s'; expected true or false".formatted(flag, Printable.of(value)));
      }
    }
    return new SyncOptions(given, WriteSettings.of(TableOption.merge(catalog, given)), true);
  }

  /** The same for a target that an earlier sync of the same query has found or created. */
  public SyncOptions forExistingTarget() {
    return new SyncOptions(given, write, false);
  }

  /** Whether an option names columns, which the collection remembers through their renames. */
  public static boolean namesColumns(String option) {
    return Stream.of(COLUMNS, EMBED, EMBED_INTO).anyMatch(option::equalsIgnoreCase);
  }

  /** Whether {@value #RELOAD} is set. */
  public boolean reloads() {
    return given.getBoolean(RELOAD, false);
  }

  /** Whether the user asks for a reload, and names the dimension of a column. */
  boolean reloadsWithDimensionOf(String column) {
    return reloads() && given.containsKey("vector." + column + ".dimension");
  }

  /** Whether new embeddings are kept in a {@link SyncCheckpoint}. */
  boolean checkpoints(boolean byDefault) {
    return given.getBoolean(EMBED_CHECKPOINT, byDefault);
  }
}
