package io.vicinal.embedding.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointFileTest {
  private static final String REQUIRED = "'url': 'http://127.0.0.1', 'model': 'm', 'dimension': 2";

  @ParameterizedTest
  @ValueSource(strings = {"/v1", "/v1/", "/v1/embeddings"})
  void takesTheBaseAddressOrTheWholeOne(String path, @TempDir Path folder) throws IOException {
    Endpoint endpoint = read(folder, REQUIRED.replace(".1'", ".1" + path + "'"));

    assertThat(endpoint.url()).hasToString("http://127.0.0.1/v1/embeddings");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'model': 'm', 'dimension': 2              | 'url' is missing
          'url': 'http://u:secret@127.0.0.1'        | without user or query
          'url': 'http://127.0.0.1?key=secret'      | without user or query
          'url': 'file:/secret'                     | expected an http or https address
          'url': 'http:// secret'                   | 'url' is malformed
          'url': 'http://127.0.0.1', 'model': 'm'   | 'dimension' is missing
          $, 'api_key': 'secret'                    | 'api_key' is unknown
          $, 'key_file': secret                     | malformed in line 1
          $, 'model': 'secret'                      | each setting once
          $, 'key_file': 'secret'                   | cannot be read (NoSuchFileException)
          $, 'key_variable': 'secret'               | 'key_variable' is not set
          $, 'key_file': 'a', 'key_variable': 'b'   | expected one
          $, 'max_texts': 2049                      | is 2049; expected a whole number of 1 to 2048
          $, 'send_dimensions': 'secret'            | expected true or false
          """)
  void refusesWrongSettingsWithoutQuotingThem(
      String settings, String problem, @TempDir Path folder) {
    assertThatThrownBy(() -> read(folder, settings.replace("$", REQUIRED)))
        .hasMessageContainingAll(EndpointFile.NAME, problem)
        .hasMessageNotContaining("secret")
        .hasNoCause();
  }

  @Test
  void documentsEverySettingAndDefault(@TempDir Path folder) throws IOException {
    Endpoint.Limits limits = read(folder, REQUIRED).limits();
    String page = Files.readString(Path.of("../docs/kafka/embedding.md"));
    List<String> rows =
        page.substring(page.indexOf("| setting of `endpoint.json`"))
            .lines()
            .skip(2)
            .takeWhile(line -> line.startsWith("|"))
            .toList();

    assertThat(rows).map(row -> row.split("`", -1)[1]).isEqualTo(EndpointFile.SETTINGS);
    assertThat(String.join("\n", rows))
        .contains(
            "`max_texts` | " + limits.texts() + " |",
            "`max_text_bytes` | " + limits.textBytes() + " |",
            "`timeout_ms` | " + limits.timeout().toMillis() + " |",
            "`query_timeout_ms` | " + limits.queryTimeout().toMillis() + " |");
  }

  private static Endpoint read(Path folder, String settings) throws IOException {
    Files.writeString(folder.resolve(EndpointFile.NAME), "{" + settings.replace('\'', '"') + "}");
    return EndpointFile.read(folder);
  }
}
