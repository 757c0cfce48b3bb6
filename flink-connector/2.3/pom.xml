<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-flink-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>../parent</relativePath>
  </parent>
  <artifactId>vicinal-flink-2.3</artifactId>
  <name>Vicinal for Flink 2.3</name>

  <properties>
    <main.layers>../src/main/java-since-2.2</main.layers>
    <test.layers>../src/test/java-since-2.2</test.layers>
    <!-- vicinal-flink is the same code on the same release, and runs the tests. -->
    <maven.test.skip>true</maven.test.skip>
    <skipITs>true</skipITs>
  </properties>
</project>
