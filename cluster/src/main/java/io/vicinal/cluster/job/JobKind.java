package io.vicinal.cluster.job;

import java.util.Locale;

/** What a job does with a backup. */
public enum JobKind {
  BACKUP,
  RESTORE,
  VERIFY,
  DELETE;

  /** Its name in documents and metrics. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
