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
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;

/**
 * Refuses a query in which Flink would compare the vectors of an endpoint.
 *
 * <p>Flink embeds the text of a retraction anew, and its upsert materializer drops a retraction
 * that differs in any bit from the row it retracts. An endpoint promises no equal bits, and no
 * cache could supply them after a restart. Neither a function nor a table sink is shown the query,
 * so this looks at the operators before the sink, when Flink builds the graph of the job.
 */
public final class RetractionCheck {
  private static final String MATERIALIZER = "SinkMaterializer";

  private RetractionCheck() {}

  /**
   * Checks the input of a sink. A model that only the tasks can see is checked there, before it
   * embeds its first text.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}, naming the remedies
   */
  public static void of(Transformation<?> input) {
    input.getTransitivePredecessors().stream()
        .filter(step -> step.getName().contains(MATERIALIZER))
        .flatMap(materializer -> materializer.getTransitivePredecessors().stream())
        .flatMap(step -> embeddersIn(step).stream())
        .forEach(embedders -> embedders.requireEqualBits());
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

  static VicinalException refusal(String model) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        ("Cannot embed with the endpoint '%s' in this updating query: it may give one text"
                + " different vectors, and Flink's upsert materializer would then drop deletes. If"
                + " no join or aggregation reorders the changes of a key, SET"
                + " 'table.exec.sink.upsert-materialize' = 'NONE'. Otherwise write the texts to a"
                + " table with the sink's primary key, and embed the changelog of that")
            .formatted(Printable.of(model)));
  }
}
