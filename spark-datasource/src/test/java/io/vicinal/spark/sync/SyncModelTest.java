package io.vicinal.spark.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.spark.functions.FolderModel;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SyncModelTest {

  private static SyncModel model(Path folder) {
    return new SyncModel(new FolderModel(folder.toString()));
  }

  @Test
  void anExecutorWithAnotherModelThanTheDriverEmbedsNothing(@TempDir Path machines)
      throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      SyncModel driver = model(endpoint.folder(machines.resolve("a/m"), "'max_texts': 2"));
      SyncModel executor =
          model(endpoint.folder(machines.resolve("b/m"), "'document_prompt': 'passage: '"));
      List<String> texts = List.of("a text");
      String identity = driver.identity("");

      assertThatThrownBy(() -> executor.embed(texts, identity))
          .hasMessageContainingAll(identity, executor.identity(""), "the same folder");
      assertThat(endpoint.inputs()).isEmpty();
      assertThat(driver.embed(texts, identity).vectors()).hasSize(1);
    }
  }
}
