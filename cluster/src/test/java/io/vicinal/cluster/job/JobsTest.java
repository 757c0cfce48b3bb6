package io.vicinal.cluster.job;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.cluster.JobResponse;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class JobsTest {
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final LocalJobs local = open("node-a", disk);
  private final Jobs here = new Jobs(local, List::of, Peers.NONE);
  private final CompletableFuture<Boolean> gate = new CompletableFuture<>();

  @AfterEach
  void close() {
    gate.complete(true);
    local.close();
  }

  @Test
  void cancelsAQueuedJobAtOnceAndARunningOneAtItsNextCheck() {
    List<Job> jobs = Stream.generate(this::submit).limit(LocalJobs.MOST_RUNNING + 1).toList();
    await().until(() -> jobs.get(0).document().state().equals("running"));

    assertThat(here.cancel(jobs.get(LocalJobs.MOST_RUNNING).id()).state()).isEqualTo("cancelled");
    assertThat(here.cancel(jobs.get(0).id()).state()).isEqualTo("cancelling");
    gate.complete(true);

    assertRefused(ErrorCode.JOB_CANCELLED, jobs.get(0)::await, jobs.get(0).id());
    assertThat(jobs.get(1).await().path("snapshot").asText()).isEqualTo("done");
    assertThat(here.cancel(jobs.get(1).id()).state()).isEqualTo("succeeded");
    assertThat(local.endedCount(JobKind.BACKUP, "cancelled")).isEqualTo(2);
  }

  @Test
  void backfillsLeaveTheThreadsOfOtherJobsFree() {
    for (int i = 0; i < LocalJobs.MOST_RUNNING; i++) {
      local.submitBackfill(
          JobKind.BACKFILL, "c", job -> new BackupReference(gate.join().toString()));
    }

    Job backup = submit();

    await().untilAsserted(() -> assertThat(backup.document().state()).isEqualTo("running"));
  }

  @Test
  void remembersResultsAcrossACrashAndCountsWhatItInterruptedOnce() {
    Job done = local.submit(JobKind.VERIFY, "c@monday", "s3", job -> new BackupReference("done"));
    done.await();
    Job interrupted = submit();
    FaultyDirectory left = disk.afterPowerFailure(Unsynced.DROPPED, 0);

    for (int failures : List.of(1, 0)) {
      try (LocalJobs again = open("node-a", left)) {
        Jobs jobs = new Jobs(again, List::of, Peers.NONE);
        assertThat(jobs.find(done.id())).isEqualTo(done.document());
        assertRefused(
            ErrorCode.UNKNOWN_OUTCOME, jobs.find(interrupted.id())::resultOrThrow, "node stopped");
        assertThat(again.endedCount(JobKind.BACKUP, "failed")).isEqualTo(failures);
      }
    }
    left.overwrite("jobs.json", new byte[3]);
    try (LocalJobs damaged = open("node-a", left)) {
      assertThat(damaged.list()).isEmpty();
    }
  }

  @Test
  void tellsNodesThatAreAwayFromThoseTooOldForJobs() {
    Peers peers =
        (node, request) ->
            node.equals("away")
                ? Peers.NONE.ask(node, request)
                : CompletableFuture.completedFuture(
                        node.equals("old") ? ByteBuffer.allocate(0) : request)
                    .thenApply(bytes -> here.answer(PeerRequest.decode(bytes).body()));
    Job job = submit();
    try (LocalJobs other = open("b", FaultyDirectory.create())) {
      Jobs there = new Jobs(other, () -> List.of("away", "b", "node-a", "old"), peers);

      assertThat(there.list().jobs()).extracting(JobResponse::id).containsExactly(job.id());
      assertThat(there.list().unavailable()).containsExactly("away");
      assertThat(there.cancel(job.id()).state()).startsWith("cancel");
      assertRefused(ErrorCode.UNAVAILABLE, () -> there.find("away-1"), "node 'away'");
      for (String id : List.of("node-a-1", "old-1", "removed-1", "1", "")) {
        assertRefused(ErrorCode.UNKNOWN_JOB, () -> there.find(id), "no job");
      }
    }
  }

  private Job submit() {
    return local.submit(
        JobKind.BACKUP,
        "c@monday",
        "s3",
        job -> {
          gate.join();
          job.progress().checkCancelled();
          return new BackupReference("done");
        });
  }

  private static LocalJobs open(String node, FaultyDirectory directory) {
    return LocalJobs.open(node, directory, InstantSource.system());
  }
}
