<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>paceline-jdk-http</artifactId>
  <name>Paceline jdk-http</name>
  <description>Lets the JDK HttpClient call services by name: http://orders/</description>

  <properties>
    <module.name>io.paceline.httpclient</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-catalog</artifactId>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-fakes</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
