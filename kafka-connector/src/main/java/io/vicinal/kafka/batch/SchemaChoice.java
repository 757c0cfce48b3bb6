package io.vicinal.kafka.batch;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.kafka.consumer.Arrival;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decodes each message for the newest schema of its collection that has all its fields.
 *
 * <p>The node maps the columns of an earlier schema by their ids. So a former name still reaches a
 * renamed column, and the value of a dropped one is left out, while producers are being updated.
 */
public final class SchemaChoice<M> {
  /** A change, the schema in which it is to be written, and what makes a batch for it. */
  public record Choice(KnownSchema schema, Decoding.Decoded decoded, Supplier<Changes> kind) {}

  /**
   * One way to read a message.
   *
   * @param applies whether a change says something that the first candidate could not
   * @param addedBytes see {@link KnownSchema#addedVectorBytes}
   */
  public record Candidate<M>(
      KnownSchema schema, Decoding<M> decoding, Predicate<Mutation> applies, long addedBytes) {
    Optional<Decoding.Decoded> decode(Arrival<M> arrival) {
      return decoding.decode(arrival).map(change -> change.grownBy(addedBytes));
    }
  }

  private final List<Candidate<M>> candidates;
  private final Supplier<Changes> kind;

  /** Tries candidates in their order; there is at least one. */
  public SchemaChoice(List<Candidate<M>> candidates, Supplier<Changes> kind) {
    this.kind = kind;
    this.candidates = List.copyOf(candidates);
  }

  /**
   * The change of a message, if it stands for one.
   *
   * @throws VicinalException that of the first candidate, if none takes the message
   */
  public Optional<Choice> decode(Arrival<M> arrival) {
    VicinalException refusal = null;
    for (Candidate<M> candidate : candidates) {
      try {
        Optional<Decoding.Decoded> decoded = candidate.decode(arrival);
        if (refusal == null
            || decoded
                .filter(found -> candidate.applies().test(found.change().change()))
                .isPresent()) {
          return decoded.map(
              found -> withVersion(arrival, new Choice(candidate.schema(), found, kind)));
        }
      } catch (VicinalException e) {
        if (e instanceof UndecidedTombstone || !Decoding.blamesMessage(e)) {
          throw e;
        }
        refusal = refusal == null ? e : refusal;
      }
    }
    throw Objects.requireNonNull(refusal);
  }

  /** A delete may have its version under a former name of the version column. */
  private Choice withVersion(Arrival<M> arrival, Choice choice) {
    CollectionSchema columns = choice.schema().columns();
    if (columns.tombstoneRetention().isEmpty() || !lacksVersion(choice.decoded())) {
      return choice;
    }
    for (Candidate<M> other : candidates) {
      if (!other.schema().columns().versionField().equals(columns.versionField())) {
        Optional<Decoding.Decoded> found =
            attempt(other, arrival).filter(each -> !lacksVersion(each));
        if (found.isPresent()) {
          return new Choice(other.schema(), found.get(), kind);
        }
      }
    }
    return choice;
  }

  private static boolean lacksVersion(Decoding.Decoded decoded) {
    return decoded.change().change() instanceof Mutation.Delete delete
        && delete.version().isEmpty();
  }

  /** Empty also if the message does not fit the candidate. */
  private Optional<Decoding.Decoded> attempt(Candidate<M> candidate, Arrival<M> arrival) {
    try {
      return candidate.decode(arrival);
    } catch (VicinalException e) {
      if (!Decoding.blamesMessage(e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Decodes a message only for what it shows of its topic's keys. A bad one shows nothing. */
  public void collectEvidence(Arrival<M> arrival) {
    try {
      Optional<Choice> unused = decode(arrival);
    } catch (VicinalException e) {
      if (!(e instanceof UndecidedTombstone || e instanceof TruncatedTable)
          && !Decoding.blamesMessage(e)) {
        throw e;
      }
    }
  }
}
