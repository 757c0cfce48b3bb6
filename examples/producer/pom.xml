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
  <artifactId>vicinal-examples-producer</artifactId>
  <name>Vicinal examples: producer</name>
  <description>Publishes WordNet synsets to Kafka: creates, updates, deletes and, on request, damage.</description>

  <dependencies>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-examples-wordnet</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.avro</groupId>
      <artifactId>avro</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-examples-broker</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
