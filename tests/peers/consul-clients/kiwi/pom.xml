<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.paceline.clients</groupId>
  <artifactId>kiwi</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>The class path of KiwiTests.java. .ci/install-peers sets the version.</description>

  <dependencies>
    <dependency>
      <groupId>org.kiwiproject</groupId>
      <artifactId>consul-client</artifactId>
      <version>${client.version}</version>
    </dependency>
  </dependencies>
</project>
