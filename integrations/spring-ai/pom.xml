<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>vicinal-spring-ai</artifactId>
  <name>Vicinal for Spring AI</name>
  <description>A VectorStore of Spring AI on a Vicinal collection, with auto-configuration for Spring Boot.</description>

  <properties>
    <vicinal.test.thread>SEPARATE_THREAD</vicinal.test.thread>
    <!-- The parent manages Protobuf directly, which no import overrides. -->
    <protobuf.version>${spring.boot.protobuf.version}</protobuf.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Precedes the parent's imports, so tests run on Boot's Netty, gRPC and Jackson. -->
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring.boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-client</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-store-mapping</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.ai</groupId>
      <artifactId>spring-ai-vector-store</artifactId>
      <version>${spring.ai.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <optional>true</optional>
    </dependency>

    <!-- The contract tests, without the web stack that its other tests need. -->
    <dependency>
      <groupId>org.springframework.ai</groupId>
      <artifactId>spring-ai-test</artifactId>
      <version>${spring.ai.test.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Only to be built first: the node is a process of its own, with its own libraries. -->
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-server</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-test-kit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
