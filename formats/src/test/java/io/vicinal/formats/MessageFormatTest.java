package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.RegistryOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageFormatTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          fromat=json                            | option 'fromat' is unknown; the options are
          format=xml                             | expected one of [json, avro, avro-confluent,
          id-field=                              | option 'id-field' is empty
          format=avro                            | option 'avro-schema' is missing
          avro-schema={}                         | option 'avro-schema' has no effect
          format=avro avro-schema={              | option 'avro-schema' is no Avro schema
          format=avro avro-schema="int"          | is of type int; expected a record
          key-format=avro-confluent              | option 'registry-url' is missing
          registry-url=http://r                  | option 'registry-url' has no effect
          registry-token=secret                  | option 'registry-token' has no effect
          registry-user=me                       | option 'registry-password' is missing
          format=debezium-json delete-field=x    | option 'delete-field' has no effect
          truncate=apply                         | option 'truncate' has no effect
          write-mode=patch absent-records=fail   | option 'absent-records' has no effect
          format=debezium-json write-mode=merge truncate=apply  | what other topics have merged
          rename.a=v rename.b=v                  | is a second source of 'v'
          rename.a=titel                         | option 'rename.a' is 'titel'; expected one of
          rename.a=id                            | the option 'id-field' names the id
          format=avro-confluent registry-url=r:8081             | is no plain HTTP URL
          format=avro-confluent registry-url=http://me:secret@r | without credentials
          """)
  void refusesOptionsThatCannotBeMeantAndShowsNoSecret(String options, String reason) {
    VicinalException error =
        catchThrowableOfType(VicinalException.class, () -> Docs.decoder(options.split(" ")));

    assertThat(error).hasMessageContaining(reason).hasMessageNotContaining("secret");
    assertThat(error.code()).isEqualTo(ErrorCode.INVALID_CONFIGURATION);
  }

  @Test
  void hasEveryOptionOnItsPage() throws IOException {
    assertOnPage(FormatOptions.NAMES, "formats.md");
    assertOnPage(RegistryOptions.NAMES, "registry.md");
  }

  private static void assertOnPage(List<String> options, String name) throws IOException {
    String page = Files.readString(Path.of("../docs/kafka", name));

    assertThat(options)
        .allSatisfy(option -> assertThat(page).containsPattern("(?m)^\\| [^|]*`" + option + "`"));
  }
}
