package io.vicinal.protocol.backup;

import io.vicinal.api.RestoreOptions;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.snapshot.RestoreKeys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup of a whole cluster: {@code {"name": "monday", "createdAt": "2026-12-07T08:00:00Z",
 * "collections": ["books"], "keys": ["ops"]}}.
 *
 * @param name its name
 * @param createdAt when it was made, as ISO 8601 writes it
 * @param collections the names of those in it
 * @param keys the names of the API keys in it
 * @param missing the collections that it lacks because they were damaged; absent if there are none
 */
public record ClusterBackupResponse(
    String name,
    String createdAt,
    List<String> collections,
    List<String> keys,
    @Nullable List<String> missing) {
  /** Refuses a response that lacks something. */
  public ClusterBackupResponse {
    name = Required.present(name, "name");
    createdAt = Required.present(createdAt, "createdAt");
    collections = Required.elements(collections, "collections");
    keys = Required.elements(keys, "keys");
  }

  /** Names one: {@code {"name": "monday"}}. */
  public record Reference(String name) {
    /** Refuses a response without the name. */
    public Reference {
      name = Required.present(name, "name");
    }
  }

  /**
   * Those that a node has.
   *
   * @param backups the oldest first; those that lack collections only if details were asked for
   * @param unreadable others, which retention must not count
   * @param details absent unless they were asked for
   */
  public record Listing(
      List<ClusterBackupResponse> backups,
      List<UnreadableBackup> unreadable,
      @Nullable BackupDetails details) {}

  /**
   * How one is restored.
   *
   * @param replace whether collections of the same names are replaced; they are not if absent
   * @param keys whether its API keys are added; they are if absent
   * @param details whether the answer names the API keys and aliases; it does not if absent,
   *     because the command line of release 0.1 refuses such an answer
   * @param expiry whether its collections have the expiry of the backup; they have if absent
   */
  public record Restore(
      @Nullable Boolean replace,
      @Nullable Boolean keys,
      @Nullable Boolean details,
      @Nullable Boolean expiry) {
    /** How the collections are restored. */
    public RestoreOptions options() {
      return RestoreKeys.options(replace, expiry);
    }
  }

  /**
   * What was restored.
   *
   * @param collections their names
   * @param skippedKeys the API keys that were left out because others have their names
   * @param keys the names of the restored API keys; absent unless details were asked for
   * @param aliases the names of the restored aliases; absent likewise
   */
  public record Restored(
      List<String> collections,
      List<String> skippedKeys,
      @Nullable List<String> keys,
      @Nullable List<String> aliases) {}
}
