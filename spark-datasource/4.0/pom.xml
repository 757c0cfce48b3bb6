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
  <artifactId>vicinal-spark-4.0_2.13</artifactId>
  <name>Vicinal for Spark 4.0</name>

  <properties>
    <jvm>${vicinal.oldest.java}</jvm>
    <main.layers>../src/main/java-since-4.0,../src/main/java-before-4.1,../src/main/java-before-4.2</main.layers>
    <spark.version>${spark40.version}</spark.version>
    <hadoop.version>${spark40.hadoop.version}</hadoop.version>
  </properties>
</project>
