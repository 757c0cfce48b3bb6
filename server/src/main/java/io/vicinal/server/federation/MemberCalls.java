package io.vicinal.server.federation;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FederationMember;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.FutureValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the members of a federation, each within its time limit. A member is checked before every
 * call: another collection may have taken its name. Thread safe.
 *
 * @param federation its name, for messages
 * @param schema that members must have; any if empty
 * @param unfit the code of the error of a member that answers and cannot be used
 */
record MemberCalls(
    String federation,
    Optional<CollectionSchema> schema,
    RemoteClusters clusters,
    ReadOptions options,
    ErrorCode unfit) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberCalls.class);

  /** Begins a call, which fails with a {@link VicinalException} that names the member. */
  <T> CompletableFuture<T> ask(FederationMember member, Function<VectorCollection, T> work) {
    return clusters
        .call(
            member,
            limit(member),
            database -> {
              VectorCollection collection = database.collection(member.collection(), options);
              MemberCheck.require(collection, schema.orElseGet(collection::schema));
              return work.apply(collection);
            })
        .exceptionally(thrown -> {
          throw failure(member, FutureValue.cause(thrown));
        });
  }

  /** The answers of members that are asked at once, or the first failure. */
  <T> List<T> askAll(List<FederationMember> members, Function<VectorCollection, T> work) {
    List<CompletableFuture<T>> answers = members.stream().map(member -> ask(member, work)).toList();
    return answers.stream().map(FutureValue::of).toList();
  }

  private Duration limit(FederationMember member) {
    return options
        .shardTimeout()
        .filter(asked -> asked.compareTo(member.timeout()) < 0)
        .orElse(member.timeout());
  }

  /**
   * What the other cluster said goes to the log only: it names addresses, keys and collections that
   * the caller may not know of.
   */
  VicinalException failure(FederationMember member, Throwable cause) {
    String who = "member " + member.name() + " of federation '" + federation + "'";
    if (cause instanceof UnfitMemberException) {
      return new VicinalException(unfit, who + ": " + cause.getMessage(), cause);
    }
    if (cause instanceof TimeoutException) {
      return new VicinalException(
          ErrorCode.UNAVAILABLE,
          who + " did not respond within " + limit(member).toMillis() + " ms",
          cause);
    }
    ErrorCode code = cause instanceof VicinalException known ? known.code() : ErrorCode.INTERNAL;
    LOG.warn("{} failed: {}", who, cause.toString());
    return new VicinalException(
        code.category() == ErrorCategory.USER ? unfit : ErrorCode.UNAVAILABLE,
        who + " failed with " + code + "; the log of the node says more",
        cause);
  }
}
