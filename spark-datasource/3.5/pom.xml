<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-spark-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
    <relativePath>../parent</relativePath>
  </parent>
  <artifactId>vicinal-spark-3.5_2.12</artifactId>
  <name>Vicinal for Spark 3.5</name>

  <properties>
    <jvm>${vicinal.oldest.java}</jvm>
    <main.layers>../src/main/java-before-4.0,../src/main/java-before-4.1,../src/main/java-before-4.2</main.layers>
    <spark.version>${spark35.version}</spark.version>
    <scala.release>2.12</scala.release>
    <hadoop.version>${spark35.hadoop.version}</hadoop.version>
    <!-- Without the profile, only PySpark tries the jar. -->
    <maven.test.skip>true</maven.test.skip>
    <skipITs>${maven.test.skip}</skipITs>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Only Spark in the tests uses it, and it runs beside any patch release of Jackson 2.23. -->
      <dependency>
        <groupId>com.fasterxml.jackson.module</groupId>
        <artifactId>jackson-module-scala_2.12</artifactId>
        <version>${spark35.jackson.scala.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.apache.arrow</groupId>
      <artifactId>arrow-memory-netty</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <!-- Spark 3.5 has Arrow 12 and Jackson 2.15, so this jar brings its own. -->
          <execution>
            <id>one-jar</id>
            <configuration>
              <artifactSet>
                <excludes combine.self="override">
                  <exclude>com.github.luben:zstd-jni</exclude>
                  <exclude>commons-codec:*</exclude>
                  <exclude>org.slf4j:*</exclude>
                  <exclude>io.netty:netty-tcnative-*</exclude>
                  <exclude>io.netty:*-io_uring</exclude>
                  <exclude>com.google.code.findbugs:*</exclude>
                  <exclude>com.google.errorprone:*</exclude>
                  <exclude>com.google.j2objc:*</exclude>
                  <exclude>org.checkerframework:*</exclude>
                  <exclude>org.codehaus.mojo:*</exclude>
                  <exclude>com.google.android:*</exclude>
                  <exclude>org.jspecify:*</exclude>
                  <exclude>com.google.guava:listenablefuture</exclude>
                  <exclude>javax.annotation:*</exclude>
                </excludes>
              </artifactSet>
              <relocations combine.children="append">
                <relocation>
                  <pattern>org.apache.arrow</pattern>
                  <shadedPattern>${shaded}.org.apache.arrow</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.fasterxml.jackson</pattern>
                  <shadedPattern>${shaded}.com.fasterxml.jackson</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.flatbuffers</pattern>
                  <shadedPattern>${shaded}.com.google.flatbuffers</shadedPattern>
                </relocation>
              </relocations>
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
        <maven.test.skip>false</maven.test.skip>
      </properties>
    </profile>
  </profiles>
</project>
