package io.vicinal.embedding;

import static io.vicinal.testkit.MockEndpoint.vector;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointModelTest {
  @Test
  void promptsDocumentsAndQueriesUnderANameThatIgnoresTheAddress(@TempDir Path models)
      throws IOException {
    try (MockEndpoint mock = MockEndpoint.start()) {
      Path folder =
          mock.folder(
              models.resolve("hosted"), "'document_prompt': 'd: '", "'query_prompt': 'q: '");
      try (SentenceEmbedder embedder = SentenceEmbedder.open(folder.toString(), 1)) {
        FieldEmbedder field = embedder.forField(BuiltInFolder.schema(3), "v");

        assertThat(field.model().name()).isEqualTo("hosted@a19c1dd0e967");
        assertThatThrownBy(() -> embedder.forField(BuiltInFolder.schema(3, "other"), "v"))
            .hasMessageContaining("holds vectors of model 'other'");
        assertThat(mock.requests()).isEmpty();
        assertThat(field.embedDocuments(List.of("a"))).containsExactly(vector("d: a"));
        assertThat(field.embedQueries(List.of("a"))).containsExactly(vector("q: a"));
        assertThat(embedder.embedAll(List.of("a"))).containsExactly(vector("a"));

        assertThat(field.embedDocuments(List.of("a", "b", "a")))
            .containsExactly(vector("d: a"), vector("d: b"), vector("d: a"));
        assertThat(mock.inputs()).last().isEqualTo(List.of("d: a", "d: b"));
      }
    }
  }
}
