package io.vicinal.spark.table;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.ModelChangeRequest.Mode;
import io.vicinal.spark.connection.CachedReads;
import io.vicinal.spark.connection.CollectionNames;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.table.SystemProcedure.Arguments;
import io.vicinal.spark.table.SystemProcedure.Parameter;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/** Has a node change the embedding model of a collection, and returns its report. */
record ChangeModelProcedure(CollectionNames names) {
  private static final Parameter COLLECTION = SystemProcedure.text("collection");
  private static final Parameter MODEL = SystemProcedure.optionalText("model");
  private static final Parameter MODE = SystemProcedure.optionalText("mode");
  private static final Parameter FIELD = SystemProcedure.optionalText("field");
  private static final Parameter NEW_FIELD = SystemProcedure.optionalText("new_field");
  private static final Parameter SOURCE = SystemProcedure.optionalText("source");
  private static final Parameter QUERIES = SystemProcedure.optionalText("queries");
  private static final Parameter K = SystemProcedure.optionalText("k");
  private static final Parameter MIN_OVERLAP = SystemProcedure.optionalText("min_overlap");

  SystemProcedure procedure() {
    return new SystemProcedure(
        "change_model",
        "fills a new vector field with another embedding model, and switches searches by text",
        List.of(COLLECTION, MODEL, MODE, FIELD, NEW_FIELD, SOURCE, QUERIES, K, MIN_OVERLAP),
        StructType.fromDDL(
            "old_field STRING, new_field STRING, model STRING, active_field STRING, texts BIGINT,"
                + " tokens BIGINT, truncated_texts BIGINT, overlap DOUBLE"),
        this::call);
  }

  private List<Row> call(Arguments arguments) {
    ModelChangeRequest request =
        new ModelChangeRequest(
            arguments.findText(MODEL).orElse(null),
            parse(
                arguments,
                MODE,
                text -> Mode.valueOf(text.toUpperCase(Locale.ROOT)),
                "estimate, prepare, switch or undo"),
            arguments.findText(FIELD).orElse(null),
            arguments.findText(NEW_FIELD).orElse(null),
            arguments.findText(SOURCE).orElse(null),
            arguments
                .findText(QUERIES)
                .map(text -> text.lines().filter(line -> !line.isBlank()).toList())
                .orElse(null),
            parse(arguments, K, Integer::valueOf, "a whole number"),
            parse(arguments, MIN_OVERLAP, Double::valueOf, "a number"));
    String collection = names.resolve(names.unqualified(arguments.text(COLLECTION)));
    ModelChangeReport report =
        Connections.to(names.connection()).collection(collection).changeModel(request);
    CachedReads.refresh(names.connection(), collection);
    return List.of(
        RowFactory.create(
            report.oldField(),
            report.newField(),
            report.model(),
            report.activeField(),
            report.texts(),
            report.tokens(),
            report.truncatedTexts(),
            report.overlap()));
  }

  private static <T> @Nullable T parse(
      Arguments arguments, Parameter parameter, Function<String, T> parser, String expected) {
    try {
      return arguments.findText(parameter).map(parser).orElse(null);
    } catch (IllegalArgumentException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "argument '%s' of change_model is '%s'; expected %s"
              .formatted(parameter.name(), Printable.of(arguments.text(parameter)), expected),
          e);
    }
  }
}
