package io.vicinal.flink.functions;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.embedding.endpoint.EndpointFile;
import java.io.File;
import java.util.Objects;
import java.util.Optional;
import org.apache.flink.table.types.inference.CallContext;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@code embed(text [, collection, field] [, model])} behind the text.
 *
 * @param field the one whose model this must be; null if the vector is for none
 */
record EmbedCall(String model, @Nullable Field field) {
  /** A vector field of a collection. */
  record Field(String collection, String name) {}

  static EmbedCall of(@Nullable String model) {
    return new EmbedCall(Objects.requireNonNullElse(model, SentenceEmbedder.BUILT_IN), null);
  }

  static EmbedCall of(@Nullable String collection, @Nullable String field, @Nullable String model) {
    if (collection == null || field == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "function embed has collection %s and field %s; expected the names of both"
              .formatted(collection, field));
    }
    return new EmbedCall(of(model).model(), new Field(collection, field));
  }

  /** The folder of a call that is being planned, if that is a literal and an endpoint's here. */
  static Optional<String> literalEndpoint(CallContext call) {
    int last = call.getArgumentDataTypes().size() - 1;
    return last % 2 == 1 && call.isArgumentLiteral(last)
        ? call.getArgumentValue(last, String.class)
            .filter(folder -> new File(folder, EndpointFile.NAME).exists())
        : Optional.empty();
  }
}
