package io.vicinal.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.vicinal.kafka.cli.RunningCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Takes the files of examples/documents through the steps of its script and its guide. */
@ExtendWith(Platform.Shared.class)
class DocumentsExampleTest {
  private static final Path EXAMPLE = Path.of("../examples/documents");

  @Test
  void findsAndHighlightsTheManualsBeforeAndAfterTheirChanges(Platform platform)
      throws IOException {
    String collection = Files.readString(EXAMPLE.resolve("collection.json"));
    assertThat(Files.readString(Path.of("../docs/kafka/documents.md")))
        .containsIgnoringWhitespaces(collection);
    platform.rest().call("POST", "/v1/collections", new ObjectMapper().readTree(collection));
    Books manuals = new Books(platform, "manuals");
    manuals.createTopic(1);

    try (var reader =
        RunningCommand.on(
            manuals,
            "--format=debezium-json",
            "--format-option=absent-columns=fail",
            "--format-option=absent-records=fail",
            "--group=manuals")) {
      publish(manuals, "snapshot.tsv", reader, 3);
      assertThat(search(platform)).containsExactly("Pump: water", "Fan: water", "Boiler: water");

      publish(manuals, "changes.tsv", reader, 7);
      assertThat(search(platform))
          .containsExactly("Garden pump: leaks", "Fan: water", "Garden pump:");
    }
    assertThat(manuals.records()).hasSize(5);
    platform.dropCollections();
  }

  private static void publish(Books manuals, String file, RunningCommand reader, long end)
      throws IOException {
    for (String line : Files.readAllLines(EXAMPLE.resolve(file))) {
      String[] parts = line.split("\t", 2);
      manuals.publish(0, parts[0], parts.length == 2 ? parts[1] : null);
    }
    Books.eventually().until(() -> reader.hasEnded() || manuals.stored("manuals", 0) == end);
    assertThat(reader.err()).isEmpty();
  }

  /** The title of each hit, and its highlighted words. */
  private static List<String> search(Platform platform) {
    Map<String, Object> request =
        Map.of(
            "text",
            "leaking water",
            "k",
            3,
            "highlight",
            "utf16",
            "fields",
            List.of("title", "body"));
    List<String> hits = new ArrayList<>();
    for (JsonNode hit :
        platform
            .rest()
            .call("POST", "/v1/collections/manuals/search/fused", request)
            .path("neighbors")) {
      StringBuilder shown = new StringBuilder(hit.at("/attributes/title").asText()).append(':');
      String body = hit.at("/attributes/body").asText();
      for (JsonNode range : hit.at("/highlights/body")) {
        shown.append(' ').append(body, range.path("start").asInt(), range.path("end").asInt());
      }
      hits.add(shown.toString());
    }
    return hits;
  }
}
