<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.vicinal</groupId>
    <artifactId>vicinal-parent</artifactId>
    <version>0.4.0-SNAPSHOT</version>
  </parent>
  <artifactId>vicinal-simd</artifactId>
  <name>Vicinal SIMD</name>
  <description>Distance kernels with the Vector API; the only module that names it.</description>

  <properties>
    <!-- The first compiler makes objects of vectors: what the tests run is slow without the second. -->
    <vicinal.unit.flags></vicinal.unit.flags>
    <vicinal.it.flags></vicinal.it.flags>
    <!-- release hides incubator modules; source and target do not. -->
    <maven.compiler.release></maven.compiler.release>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.vicinal</groupId>
      <artifactId>vicinal-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs>
            <arg>--add-modules</arg>
            <arg>jdk.incubator.vector</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- Once more as on a processor whose vectors have 128 bits. This run is on Java 17,
               because the compiler cannot hold an incubator module to that release's API. -->
          <execution>
            <id>narrow-vectors</id>
            <phase>test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <jvm>${vicinal.oldest.java}</jvm>
              <argLine>-Xmx${vicinal.test.heap} -XX:MaxVectorSize=16 ${vicinal.jvm.flags} ${vicinal.test.flags}</argLine>
              <includes>
                <include>**/VectorKernelsTest.java</include>
                <include>**/VectorStreamingScanTest.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
