package io.vicinal.protocol.json;

import io.vicinal.api.ElementType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Precision;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.SearchExplanation.Source;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.ShardOutcome;
import io.vicinal.api.Storage;
import java.util.List;
import java.util.Optional;

/**
 * Says what a client takes for a constant in a response that a later release has added.
 *
 * <p>Only settings and reports have a substitute, because the records that a client sends and gets
 * do not depend on them. An unknown metric or type of a column is an error.
 */
final class UnknownConstants {
  private static final List<Enum<?>> SUBSTITUTES =
      List.of(
          Scheme.AUTO,
          Storage.AUTO,
          IndexType.AUTO,
          Precision.FLOAT32,
          ElementType.FLOAT32,
          Way.OTHER,
          Source.FIELD,
          // The level that promises least.
          ReadLevel.ANY,
          // A report lists its missing shards apart.
          ShardOutcome.SEARCHED);

  private UnknownConstants() {}

  /** The substitute for the unknown constants of a type, if the type has one. */
  static <E extends Enum<E>> Optional<E> substitute(Class<E> type) {
    return SUBSTITUTES.stream().filter(type::isInstance).map(type::cast).findFirst();
  }
}
