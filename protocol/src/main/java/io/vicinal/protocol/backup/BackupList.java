package io.vicinal.protocol.backup;

import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a node.
 *
 * @param backups by collection, the oldest first
 * @param unreadable others, which can be deleted only
 * @param ofClusters the names of the backups of whole clusters, also of unfinished ones, to which
 *     all backups of snapshots of these names belong; absent if there is none
 * @param details absent unless they were asked for
 */
public record BackupList(
    List<BackupResponse> backups,
    List<UnreadableBackup> unreadable,
    @Nullable List<String> ofClusters,
    @Nullable BackupDetails details) {
  /** Copies the lists. */
  public BackupList {
    backups = Required.elements(backups, "backups");
    unreadable = Required.elements(unreadable, "unreadable");
  }
}
