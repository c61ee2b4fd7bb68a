<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.paceline</groupId>
    <artifactId>paceline-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>paceline-testkit-spring</artifactId>
  <name>Paceline testkit-spring</name>
  <description>Makes the application of a Spring Boot test a member of the test kit's cluster</description>

  <properties>
    <module.name>io.paceline.testkit.spring</module.name>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-testkit</artifactId>
    </dependency>

    <!-- The application provides these, in the versions that its Spring Boot release manages. -->
    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-spring</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <!-- slf4j-simple is already on the class path. -->
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-starter-logging</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>io.paceline</groupId>
      <artifactId>paceline-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
