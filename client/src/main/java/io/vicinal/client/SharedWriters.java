package io.vicinal.client;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import java.util.List;
import java.util.UUID;

/**
 * Writer ids for jobs that commit once. A collection keeps only so many writers, so such jobs share
 * a few ids, each for the moment of its commit.
 *
 * @param prefix of the ids, which end in a number below {@link #COUNT}
 */
public record SharedWriters(String prefix) {
  /** How many ids a prefix has. */
  public static final int COUNT = 16;

  private static final int ATTEMPTS = 32;

  /**
   * As {@link Staging#commit}, under one of the ids.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if all parts may be visible; after
   *     any other, none is
   */
  public WriteResult commit(RemoteCollection collection, List<StagedPart> parts, CommitMode mode) {
    Staging staging = collection.staging();
    for (int attempt = 1; ; attempt++) {
      String writer = prefix + Math.floorMod(UUID.randomUUID().hashCode(), COUNT);
      WriterClaim claim = staging.claim(writer);
      try {
        return staging.commit(claim, collection.lastCommitted(writer) + 1, parts, mode);
      } catch (VicinalException e) {
        // Another job has claimed the same writer since, and this commit had no effect.
        if (e.code() != ErrorCode.WRITER_REPLACED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }
}
