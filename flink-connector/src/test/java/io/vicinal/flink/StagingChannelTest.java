package io.vicinal.flink;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteStaging.Receipt;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class StagingChannelTest {
  private static final StagedPart PART = new StagedPart(new UUID(1, 2));

  private final RootAllocator memory = new RootAllocator();
  private final MutationBatch first = MutationBatch.allocate(KeyedChanges.SCHEMA, 1, memory);
  private final MutationBatch second = MutationBatch.allocate(KeyedChanges.SCHEMA, 1, memory);
  private final Map<MutationBatch, CompletableFuture<StagedPart>> calls = new ConcurrentHashMap<>();
  private final List<String> events = new CopyOnWriteArrayList<>();
  private final StagingChannel channel = connect();

  @AfterEach
  void free() {
    channel.abort();
    channel.close();
    first.close();
    second.close();
    memory.close();
  }

  @Test
  void stagesSideBySideAndAnswersInOrder() {
    CompletableFuture<?> one = channel.append(first).thenRun(() -> events.add("first"));
    CompletableFuture<?> two = channel.append(second).thenRun(() -> events.add("second"));

    callOf(second).complete(PART);
    await().until(() -> second.staged().isPresent());
    assertThat(events).isEmpty();
    callOf(first).complete(PART);

    CompletableFuture.allOf(one, two).join();
    assertThat(events).containsExactly("first", "second");
  }

  @Test
  void stagesNoBatchAgainThatOnlyCameAfterAFailure() {
    VicinalException away = new VicinalException(ErrorCode.UNAVAILABLE, "away");
    CompletableFuture<?> one = channel.append(first);
    CompletableFuture<?> two = channel.append(second);
    callOf(second).complete(PART);
    callOf(first).completeExceptionally(away);
    assertThatThrownBy(one::join).cause().isSameAs(away);
    assertThatThrownBy(two::join).cause().isSameAs(away);
    calls.clear();

    StagingChannel next = connect();
    next.append(second).join();
    next.abort();

    assertThat(calls).isEmpty();
    assertThat(second.staged().orElseThrow().part()).isEqualTo(PART);
  }

  @Test
  void disconnectsOnlyWhenNoThreadReadsABatch() {
    CompletableFuture<?> answer = channel.append(first);
    assertThat(callOf(first)).isNotDone();

    channel.abort();
    channel.close();

    assertThat(events).containsExactly("interrupted", "disconnected");
    assertThat(answer).isCompletedExceptionally();
  }

  private StagingChannel connect() {
    return new StagingChannel(KeyedChanges.SCHEMA, this::stage, () -> events.add("disconnected"));
  }

  private Receipt stage(MutationBatch batch) {
    try {
      return new Receipt(calls.computeIfAbsent(batch, each -> new CompletableFuture<>()).get(), 0);
    } catch (ExecutionException e) {
      throw (VicinalException) requireNonNull(e.getCause());
    } catch (InterruptedException e) {
      events.add("interrupted");
      throw new VicinalException(ErrorCode.UNAVAILABLE, "interrupted", e);
    }
  }

  private CompletableFuture<StagedPart> callOf(MutationBatch batch) {
    await().until(() -> calls.containsKey(batch));
    return requireNonNull(calls.get(batch));
  }
}
