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
  <artifactId>vicinal-flink-1.20</artifactId>
  <name>Vicinal for Flink 1.20</name>

  <properties>
    <jvm>${vicinal.oldest.java}</jvm>
    <main.layers>../src/main/java-before-2.2</main.layers>
    <test.layers>../src/test/java-before-2.2</test.layers>
    <flink.version>${flink120.version}</flink.version>
    <flink.oldest.version>1.20.0</flink.oldest.version>
    <flink.cdc.version>${flink120.cdc.version}</flink.cdc.version>
    <flink.kafka.version>${flink120.kafka.version}</flink.kafka.version>
    <!-- As Flink's scripts do; its Kryo 2 reads the fields of collections. -->
    <vicinal.test.flags>--add-opens=java.base/java.util=ALL-UNNAMED</vicinal.test.flags>
    <!-- Without the profile, only the tests that reach the layer. -->
    <groups>layer</groups>
    <skipITs>true</skipITs>
  </properties>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <additionalClasspathDependencies combine.self="override"/>
          <classpathDependencyExcludes>org.apache.flink:flink-cdc-flink2-compat</classpathDependencyExcludes>
        </configuration>
      </plugin>
      <!-- For OldestFlinkTest. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>oldest-flink</id>
            <phase>process-test-classes</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/oldest-flink</outputDirectory>
              <artifactItems>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-core</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-core-api</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-metrics-core</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-runtime</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-streaming-java</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-connector-base</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-table-common</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-table-api-java</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
                <artifactItem>
                  <groupId>org.apache.flink</groupId>
                  <artifactId>flink-table-api-java-bridge</artifactId>
                  <version>${flink.oldest.version}</version>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>engines</id>
      <properties>
        <groups></groups>
        <skipITs>false</skipITs>
      </properties>
    </profile>
  </profiles>
</project>
