package io.vicinal.kafka.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.TransactionId;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class WriterIdsTest {
  @Test
  void givesTheIdsThatCollectionsHave() {
    TopicPartition partition = new TopicPartition("books", 3);

    assertThat(WriterIds.ofPartition("shop", partition)).isEqualTo("kafka:shop/books/3");
    assertThat(WriterIds.ofTopic("shop", "books")).isEqualTo("kafka:shop/books/id");
    assertThat(WriterIds.ofPartition("my shop", partition))
        .isEqualTo("kafka:my_shop/books#137aabff-7875-3634-a0db-2f020117191a/3");
  }

  @Test
  void tellsApartNamesThatNoWriterMayHave() {
    String topic = "t".repeat(248);
    List<String> ids =
        List.of(
            WriterIds.ofPartition("g", new TopicPartition(topic + "a", Integer.MAX_VALUE)),
            WriterIds.ofPartition("g", new TopicPartition(topic + "b", Integer.MAX_VALUE)),
            WriterIds.ofTopic("a b", "t"),
            WriterIds.ofTopic("a_b", "t"),
            WriterIds.ofTopic("aäb", "t"));

    assertThat(ids).doesNotHaveDuplicates().allSatisfy(TransactionId::checkWriter);
  }
}
