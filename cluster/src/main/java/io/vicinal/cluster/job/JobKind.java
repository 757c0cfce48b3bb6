package io.vicinal.cluster.job;

import java.util.Locale;

/** What a job does. The first four kinds are about a backup. */
public enum JobKind {
  BACKUP,
  RESTORE,
  VERIFY,
  DELETE,
  PURGE,
  BACKFILL,
  CHANGE_MODEL,
  ESTIMATE;

  /** Its name in documents and metrics. */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
