<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-flink-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>parent</relativePath>
  </parent>
  <artifactId>vicinal-flink</artifactId>
  <name>Vicinal Flink connector</name>

  <properties>
    <main.layers>src/main/java-since-2.2</main.layers>
    <test.layers>src/test/java-since-2.2</test.layers>
    <connector>${project.basedir}</connector>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- A node and a Flink in the test's process, for the tests of other modules. -->
          <execution>
            <id>test-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Not beside the one jar, which is looked for by a pattern. -->
              <outputDirectory>${project.build.directory}/test-jar</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
