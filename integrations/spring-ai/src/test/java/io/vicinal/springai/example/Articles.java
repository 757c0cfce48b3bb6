package io.vicinal.springai.example;

import java.util.List;
import java.util.Map;
import org.springframework.ai.document.Document;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.VectorStore;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** Stores two articles and searches them. */
@SpringBootApplication
public class Articles {
  public static void main(String[] arguments) {
    SpringApplication.run(Articles.class, arguments).close();
  }

  @Bean
  CommandLineRunner search(VectorStore store) {
    return arguments -> {
      store.add(
          List.of(
              new Document("How to prime a pump", Map.of("year", 2018)),
              new Document("How to repair a pump", Map.of("year", 2024))));
      SearchRequest request =
          SearchRequest.builder().query("prime a pump").filterExpression("year >= 2020").build();
      store.similaritySearch(request).forEach(found -> System.out.println(found.getText()));
    };
  }
}
