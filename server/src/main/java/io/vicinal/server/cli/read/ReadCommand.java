package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.server.cli.connection.AnswerFormat;
import io.vicinal.server.cli.connection.NodeCommand;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that posts one read of a collection, and prints the answer. */
public abstract class ReadCommand extends NodeCommand {
  static final String FILTER_HELP = "A condition in SQL, as in \"year > 1900\".";

  @Mixin private final AnswerFormat format = new AnswerFormat();

  @Parameters(
      index = "0",
      paramLabel = "COLLECTION",
      description = "A collection, an alias, or COLLECTION@SNAPSHOT.")
  private String collection;

  /** Prints the answer of a route of the collection, or its lines, and returns the answer. */
  JsonNode show(String route, Object request, Function<JsonNode, List<String>> lines) {
    JsonNode answer = target.client().query(target.path(collection) + route, request);
    format.print(target, answer, format.isJson() ? List.of() : lines.apply(answer));
    return answer;
  }

  /** Records of the collection as lines. */
  List<String> table(JsonNode records, Projection fields) {
    return TextTable.ofRecords(records, schema(), fields);
  }

  /** Asks the node for the collection's schema. */
  CollectionSchema schema() {
    CollectionDescription described =
        target.client().get(target.path(collection), CollectionDescription.class);
    return described.collection().toSpec().schema();
  }
}
