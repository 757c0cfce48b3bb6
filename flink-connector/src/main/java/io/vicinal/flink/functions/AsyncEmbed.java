package io.vicinal.flink.functions;

import static org.apache.flink.table.api.config.ExecutionConfigOptions.TABLE_EXEC_ASYNC_SCALAR_TIMEOUT;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.annotation.FunctionHint;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.functions.AsyncScalarFunction;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.inference.TypeInference;
import org.jspecify.annotations.Nullable;

/**
 * {@code embed_async}: as {@link Embed}, but the model runs beside the task's thread. Flink keeps
 * the order of the rows.
 */
// Flink cannot convert a null from a future of float[].
@FunctionHint(output = @DataTypeHint(value = "ARRAY<FLOAT NOT NULL>", bridgedTo = ArrayData.class))
public final class AsyncEmbed extends AsyncScalarFunction implements SpecializedFunction {
  private static final long serialVersionUID = 1L;

  private final Embedders embedders;
  private final Determinism determinism = new Determinism();
  private final Duration timeout;
  private transient @Nullable EmbedQueue queue;

  AsyncEmbed(Embedders embedders) {
    this(embedders, TABLE_EXEC_ASYNC_SCALAR_TIMEOUT.defaultValue());
  }

  private AsyncEmbed(Embedders embedders, Duration timeout) {
    this.embedders = embedders;
    this.timeout = timeout;
  }

  @Override
  public TypeInference getTypeInference(DataTypeFactory types) {
    return determinism.observing(super.getTypeInference(types));
  }

  @Override
  public boolean isDeterministic() {
    return determinism.isDeterministic();
  }

  @Override
  public UserDefinedFunction specialize(SpecializedContext context) {
    Duration set = context.getConfiguration().get(TABLE_EXEC_ASYNC_SCALAR_TIMEOUT);
    return new AsyncEmbed(embedders.at(context, determinism), set.isZero() ? timeout : set);
  }

  @Override
  public void open(FunctionContext context) {
    if (queue == null) {
      queue = new EmbedQueue(embedders, timeout);
    }
  }

  /** By the built-in model. */
  public void eval(CompletableFuture<ArrayData> vector, @Nullable String text) {
    embed(vector, EmbedCall.of(null), text);
  }

  /** By the model in a folder. */
  public void eval(
      CompletableFuture<ArrayData> vector, @Nullable String text, @Nullable String model) {
    embed(vector, EmbedCall.of(model), text);
  }

  /** By the built-in model, which must be that of the field, or becomes it. */
  public void eval(
      CompletableFuture<ArrayData> vector,
      @Nullable String text,
      @Nullable String collection,
      @Nullable String field) {
    embed(vector, EmbedCall.of(collection, field, null), text);
  }

  /** By the model in a folder, which must be that of the field, or becomes it. */
  public void eval(
      CompletableFuture<ArrayData> vector,
      @Nullable String text,
      @Nullable String collection,
      @Nullable String field,
      @Nullable String model) {
    embed(vector, EmbedCall.of(collection, field, model), text);
  }

  private void embed(CompletableFuture<ArrayData> vector, EmbedCall call, @Nullable String text) {
    if (text == null || text.isBlank()) {
      vector.complete(null);
      return;
    }
    embedders.noteTask();
    Objects.requireNonNull(queue, "called before open").add(call, text, vector);
  }

  /** Texts that still wait get no vector: their task has failed, or was cancelled. */
  @Override
  public void close() throws InterruptedException {
    try {
      if (queue != null) {
        queue.close();
        queue = null;
      }
    } finally {
      embedders.close();
    }
  }
}
