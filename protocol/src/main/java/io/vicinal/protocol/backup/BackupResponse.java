package io.vicinal.protocol.backup;

import io.vicinal.protocol.json.Required;

/**
 * A backup: {@code {"snapshot": "books@monday", "createdAt": "2026-12-07T08:00:00Z", "records": 12,
 * "bytes": 4096, "addedBytes": 1024}}.
 *
 * @param snapshot whose copy it is
 * @param createdAt when the snapshot was made, as ISO 8601 writes it
 * @param records how many there are
 * @param bytes of its files
 * @param addedBytes of the files that no earlier backup had
 */
public record BackupResponse(
    String snapshot, String createdAt, Long records, Long bytes, Long addedBytes) {
  /** Refuses a response that lacks something. */
  public BackupResponse {
    snapshot = Required.present(snapshot, "snapshot");
    createdAt = Required.present(createdAt, "createdAt");
    records = Required.present(records, "records");
    bytes = Required.present(bytes, "bytes");
    addedBytes = Required.present(addedBytes, "addedBytes");
  }
}
