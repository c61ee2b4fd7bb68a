<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>paceline-benchmarks</artifactId>
  <name>Paceline benchmarks</name>
  <description>Programs that measure Paceline and the alternatives side by side</description>

  <properties>
    <module.name>io.paceline.benchmarks</module.name>
    <unpublished>true</unpublished>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-gossip-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-dnssd-bridge</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-consul-agentless</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-sidecar</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-simulator</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <!-- javac needs the annotations that gson's class files refer to. -->
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-support</artifactId>
    </dependency>
  </dependencies>
</project>
