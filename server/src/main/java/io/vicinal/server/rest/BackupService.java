package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.backup.BackupJobs;
import io.vicinal.server.backup.ConfiguredStore;
import java.util.List;
import java.util.Optional;

/** The stores of backups that a node has. */
public interface BackupService {
  /**
   * The store of a name, or the default one.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if none such is configured
   */
  BackupJobs in(Optional<String> store);

  /** All that are configured. */
  List<ConfiguredStore> stores();
}
