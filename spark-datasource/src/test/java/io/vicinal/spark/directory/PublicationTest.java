package io.vicinal.spark.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.VersionId;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Concurrent appends to a {@link SimulatedStore}. A manifest has a bit for each job in it. */
final class PublicationTest {
  private static final int JOBS = 4;

  @Test
  void everyAcknowledgedAppendIsPublishedOnceAndNoFailedJobBlocksTheNext() {
    ExecutorService threads = Executors.newFixedThreadPool(JOBS);
    try {
      for (int i = 0; i < Sample.of(500, 20_000); i++) {
        new Seed(Seed.ofRun().value() + i).run(random -> new Race(random).run(threads));
      }
    } finally {
      threads.shutdown();
    }
  }

  private static final class Race {
    private final SplittableRandom random;
    private final SimulatedStore store;
    private final List<UUID> jobs;
    private final Map<Long, VersionId> published = new HashMap<>();

    /** Acknowledged, or seen by a reader. */
    private int promised;

    Race(SplittableRandom random) {
      this.random = random;
      this.store = new SimulatedStore(random, this::observe);
      this.jobs = random.longs(JOBS + 1).mapToObj(bits -> new UUID(bits, 0)).toList();
    }

    void run(Executor threads) {
      store.race(
          IntStream.range(0, JOBS).<Runnable>mapToObj(job -> () -> appendOrFail(job)).toList(),
          threads);
      if (random.nextBoolean()) {
        // As a user deletes the folders of killed jobs.
        jobs.stream().map(VersionId::folder).forEach(store::delete);
      }

      append(JOBS);

      assertThat(content(store.latest())).isEqualTo(promised);
      assertThat(store.list(".")).allMatch(name -> name.startsWith("manifest-"));
    }

    private void observe(String manifest, ByteBuffer content) {
      VersionId versionId = VersionId.ofManifest(manifest).orElseThrow();
      assertThat(published.computeIfAbsent(versionId.number(), first -> versionId))
          .isEqualTo(versionId);
      promised |= content.getInt(0);
    }

    private void appendOrFail(int job) {
      try {
        append(job);
      } catch (VicinalException e) {
        assertThat(e.code()).isIn(ErrorCode.STORAGE_FAILURE, ErrorCode.UNKNOWN_OUTCOME);
      }
    }

    private void append(int job) {
      if (random.nextBoolean()) {
        new Publication(store, VersionId.after(store.latest()), jobs.get(job)).settle();
      }
      Publication publication;
      do {
        Optional<VersionId> base = store.latest();
        int before = content(base);
        assertThat(before & (1 << job)).as("a job that was told it had lost").isZero();
        publication = new Publication(store, VersionId.after(base), jobs.get(job));
        publication.prepare(ByteBuffer.allocate(Integer.BYTES).putInt(0, before | (1 << job)));
      } while (publication.publish() != Publication.Outcome.PUBLISHED);
      promised |= 1 << job;
      // Only one: the format assumes that no two successive listings each span a clean-up.
      if (job == 0) {
        expireBefore(publication.version());
      }
    }

    /** In the order of {@link Cleanup}. */
    private void expireBefore(long version) {
      for (VersionId versionId : store.versionIds()) {
        if (versionId.number() < version) {
          store.delete(VersionId.folder(versionId.job()));
          store.delete(versionId.manifest());
        }
      }
    }

    private int content(Optional<VersionId> versionId) {
      return versionId.map(found -> store.read(found.manifest()).getInt(0)).orElse(0);
    }
  }
}
