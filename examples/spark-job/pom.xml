<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-examples</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>
  <artifactId>vicinal-examples-spark-job</artifactId>
  <name>Vicinal examples: Spark job</name>
  <description>Joins adjectives with the live index of nouns in SQL, and measures the recall.</description>

  <dependencies>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-spark</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-embedding</artifactId>
      <exclusions>
        <!-- The built-in model has a tokenizer of its own. -->
        <exclusion>
          <groupId>ai.djl.huggingface</groupId>
          <artifactId>tokenizers</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-examples-wordnet</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql_2.13</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
  </dependencies>
</project>
