package io.vicinal.flink.functions;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.streaming.api.transformations.PartitionTransformation;
import org.apache.flink.streaming.api.transformations.UnionTransformation;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.types.RowKind;

/**
 * Keeps the vectors of an endpoint from operators that would compare them.
 *
 * <p>Flink embeds the text of a retraction anew, and a join, a rank, an aggregation or the upsert
 * materializer misses a retraction that differs in any bit from the row it retracts. An endpoint
 * promises no equal bits, and no cache could supply them after a restart. A function sees neither
 * its query nor the kind of a row, so its tasks refuse every endpoint unless one of these holds:
 *
 * <ol>
 *   <li>The job is a batch job, which has no retractions.
 *   <li>Flink has analyzed the query's updates, knowing that the call is not {@linkplain
 *       Determinism deterministic}; and a sink of Vicinal has checked the conditions after the
 *       call, unless the user has turned that off.
 *   <li>Only inserts reach the call. This class infers that from the input of a sink, and {@link
 *       InsertOnlyTask} from a search; or the user says so.
 * </ol>
 *
 * <p>That a sink deletes by key would not do: in a statement set, the same call may also feed the
 * operators of other sinks.
 */
public final class RetractionCheck {
  static final ConfigOption<Boolean> CHECK_CONDITIONS =
      ConfigOptions.key("vicinal.embed.check-conditions").booleanType().defaultValue(true);

  static final ConfigOption<Boolean> INSERT_ONLY =
      ConfigOptions.key("vicinal.embed.insert-only").booleanType().defaultValue(false);

  private static final String WAIVER =
      ("If no filter, join or table function of updating rows depends on the vector,"
              + " SET '%s' = 'false'")
          .formatted(CHECK_CONDITIONS.key());

  private RetractionCheck() {}

  /**
   * Checks the calls before a sink, before its job starts.
   *
   * @param changes those that the sink's query makes
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}, naming the remedies
   */
  public static void of(Transformation<?> input, ChangelogMode changes) {
    if (changes.containsOnly(RowKind.INSERT)) {
      allowEndpointsUpFrom(input);
    }
    input.getTransitivePredecessors().stream()
        .filter(step -> step.getName().startsWith("VectorSearch"))
        .forEach(RetractionCheck::allowEndpointsUpFrom);
    embeddersUpFrom(input).forEach(Embedders::checkForSink);
  }

  /**
   * Checks the conditions before all sinks of a job, after {@link #of}: those of other connectors
   * may share a call with a sink of Vicinal.
   */
  public static void ofSinks(List<Transformation<?>> sinks) {
    sinks.stream()
        .flatMap(sink -> sink.getTransitivePredecessors().stream())
        .distinct()
        .forEach(RetractionCheck::checkCondition);
  }

  /**
   * Near a threshold, a row may pass a condition that its retraction fails. Flink's analysis finds
   * that only if the condition itself has the call.
   */
  private static void checkCondition(Transformation<?> operator) {
    Optional<String> condition = Conditions.of(operator);
    if (condition.isPresent()
        && operator.getInputs().stream()
            .flatMap(RetractionCheck::embeddersUpFrom)
            .anyMatch(Embedders::needsConditionsChecked)) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot filter or join by %s after embedding with an endpoint in this query:"
                  + " a row may pass where its delete does not. Embed last, or write the vectors"
                  + " to a table and query that. %s")
              .formatted(Printable.of(condition.get()), WAIVER));
    }
  }

  private static Stream<Embedders> embeddersUpFrom(Transformation<?> last) {
    return last.getTransitivePredecessors().stream().flatMap(step -> embeddersIn(step).stream());
  }

  /** It takes keyed state to make inserts of updates, as a window does. */
  private static void allowEndpointsUpFrom(Transformation<?> inserts) {
    if (inserts instanceof PartitionTransformation
        || inserts instanceof UnionTransformation
        || (inserts instanceof OneInputTransformation<?, ?> operator
            && operator.getStateKeySelector() == null)) {
      embeddersIn(inserts).forEach(Embedders::allowEndpoints);
      inserts.getInputs().forEach(RetractionCheck::allowEndpointsUpFrom);
    }
  }

  /** Flink's operators do not show their functions, but are serialized with them. */
  private static List<Embedders> embeddersIn(Transformation<?> step) {
    if (!(step instanceof OneInputTransformation<?, ?> operator)) {
      return List.of();
    }
    try (Finder finder = new Finder()) {
      finder.writeObject(operator.getOperatorFactory());
      return finder.found;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot serialize the operator " + step.getName(), e);
    }
  }

  private static final class Finder extends ObjectOutputStream {
    private final List<Embedders> found = new ArrayList<>();

    Finder() throws IOException {
      super(OutputStream.nullOutputStream());
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object written) {
      if (written instanceof Embedders embedders) {
        found.add(embedders);
      }
      return written;
    }
  }

  static VicinalException unanalyzed(String model) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("Cannot embed with the endpoint '%s' in a streaming query that Flink has not checked: it"
                + " may give one text different vectors, and deletes would then be lost. If only"
                + " inserts reach the call, as before VECTOR_SEARCH, SET '%s' = 'true', and set it"
                + " to 'false' after the statement, since it holds for the whole session."
                + " Otherwise SET 'table.optimizer.non-deterministic-update.strategy' ="
                + " 'TRY_RESOLVE', and name the folder by a literal that is also its path where"
                + " the query is planned. If Flink then rejects the query, embed after its joins,"
                + " ranks and aggregations, or let the sink embed, with 'sink.embedding-model'")
            .formatted(Printable.of(model), INSERT_ONLY.key()));
  }

  static VicinalException withoutSink(String model) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("Cannot embed with the endpoint '%s' in a streaming query without a Vicinal sink: it may"
                + " give one text different vectors, and only that sink checks that no row can"
                + " pass a condition where its delete does not. %s")
            .formatted(Printable.of(model), WAIVER));
  }
}
