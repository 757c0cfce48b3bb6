package io.vicinal.protocol.backup;

import io.vicinal.protocol.json.Required;

/**
 * A backup by the snapshot whose copy it is: {@code {"snapshot": "books@monday"}}.
 *
 * @param snapshot its address
 */
public record BackupReference(String snapshot) {
  /** Refuses a JSON object without the address. */
  public BackupReference {
    snapshot = Required.present(snapshot, "snapshot");
  }
}
