package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackfillCommandTest {
  @Test
  void estimatesFillsAndFailsForARefusedText(@TempDir Path folder) throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start().refusesTextsWith("poison");
        SentenceEmbedder model =
            SentenceEmbedder.open(endpoint.folder(folder.resolve("models/mock")).toString(), 1);
        TestNode node =
            TestNode.start(
                folder.resolve("node"), "embedding.models=" + folder.resolve("models"))) {
      node.post(
          "/v1/collections",
          """
          {'name': 'films', 'attributes': {'title': 'string'},
           'vectors': {'v': {'metric': 'dot', 'dimension': 3, 'nullable': true}}}\
          """);
      node.post(
          "/v1/collections/films/records",
          """
          {'records': [{'id': 1, 'attributes': {'title': 'Up'}},
                       {'id': 2, 'attributes': {'title': 'poison'}}]}\
          """);
      node.post(
          "/v1/collections/films/schema",
          """
          {'changes': [
            {'op': 'add', 'path': ['w'],
             'vector': {'metric': 'dot', 'dimension': 3, 'source': 'title', 'model': '%s'}},
            {'op': 'set-property', 'name': 'vicinal.embedding.w.backfill', 'value': 'manual'}]}\
          """
              .formatted(model.model().name()));
      String at = "--node=" + node.node().restUri();

      assertThat(Outcome.of("collections", "describe", "films", at).out()).contains("incomplete");
      assertThat(Outcome.of("collections", "backfill", "films", "w", "--estimate", at).out())
          .startsWith("2 records to embed");
      Outcome run = Outcome.of("collections", "backfill", "films", "w", "--rate=100", at);

      assertThat(run.out()).contains("filled 1 ");
      assertThat(run.err()).contains("record 2: ", "Cannot complete 'w'");
      assertThat(run.code()).isNotZero();
    }
  }
}
