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
  <artifactId>vicinal-store-mapping</artifactId>
  <name>Vicinal store mapping</name>
  <description>A collection as texts with metadata: what the LangChain4j and Spring AI stores share.</description>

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
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>

    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-test-kit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
