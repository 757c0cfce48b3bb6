package io.vicinal.protocol.backup;

import io.vicinal.protocol.json.Required;

/**
 * A backup that cannot be read: {@code {"snapshot": "books@monday", "problem": "…"}}.
 *
 * @param snapshot whose copy it was
 * @param problem what is wrong with it
 */
public record UnreadableBackup(String snapshot, String problem) {
  /** Refuses a JSON object that lacks something. */
  public UnreadableBackup {
    snapshot = Required.present(snapshot, "snapshot");
    problem = Required.present(problem, "problem");
  }
}
