package io.vicinal.cluster.job;

import java.util.Locale;

/** What a job does: all but a purge are about a backup. */
public enum JobKind {
  BACKUP,
  RESTORE,
  VERIFY,
  DELETE,
  PURGE;

  /** Its name in documents and metrics. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
