package io.vicinal.flink.functions;

import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.functions.SpecializedFunction;
import org.apache.flink.table.functions.UserDefinedFunction;
import org.apache.flink.table.types.inference.TypeInference;
import org.jspecify.annotations.Nullable;

/**
 * {@code embed(text [, collection, field] [, model])}: the vector of a text, row by row; null for
 * one that is null or blank. Also implements {@code embed_query}. Flink's generated code calls it.
 */
public final class Embed extends ScalarFunction implements SpecializedFunction {
  private static final long serialVersionUID = 1L;

  private final Embedders embedders;
  private final Determinism determinism = new Determinism();

  Embed(Embedders embedders) {
    this.embedders = embedders;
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
    return new Embed(embedders.at(context, determinism));
  }

  /** By the built-in model. */
  public float @Nullable [] eval(@Nullable String text) throws InterruptedException {
    return embed(EmbedCall.of(null), text);
  }

  /** By the model in a folder. */
  public float @Nullable [] eval(@Nullable String text, @Nullable String model)
      throws InterruptedException {
    return embed(EmbedCall.of(model), text);
  }

  /** By the built-in model, which must be that of the field, or becomes it. */
  public float @Nullable [] eval(
      @Nullable String text, @Nullable String collection, @Nullable String field)
      throws InterruptedException {
    return embed(EmbedCall.of(collection, field, null), text);
  }

  /** By the model in a folder, which must be that of the field, or becomes it. */
  public float @Nullable [] eval(
      @Nullable String text,
      @Nullable String collection,
      @Nullable String field,
      @Nullable String model)
      throws InterruptedException {
    return embed(EmbedCall.of(collection, field, model), text);
  }

  private float @Nullable [] embed(EmbedCall call, @Nullable String text)
      throws InterruptedException {
    return text == null || text.isBlank() ? null : embedders.embed(call, text);
  }

  @Override
  public void close() {
    embedders.close();
  }
}
