<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>app</groupId>
  <artifactId>apps</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <description>The parent of the sample applications. It inherits nothing from Paceline's build. The "build" script passes the versions.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.test.skip>true</maven.test.skip>
    <maven.compiler.parameters>true</maven.compiler.parameters>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.paceline</groupId>
        <artifactId>paceline-bom</artifactId>
        <version>${paceline.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <finalName>app</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <includes>
              <!-- Each project or profile selects the programs to compile. -->
              <include>${sources}</include>
            </includes>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <id>boot-4</id>
      <properties>
        <boot.version>${spring-boot-4.version}</boot.version>
        <cloud.version>${spring-cloud-5.version}</cloud.version>
      </properties>
    </profile>
    <profile>
      <id>boot-3</id>
      <properties>
        <boot.version>${spring-boot.version}</boot.version>
        <!-- The newest release of this train whose Consul starters we could resolve. -->
        <cloud.version>2025.0.0</cloud.version>
      </properties>
    </profile>
    <profile>
      <id>boot-oldest</id>
      <properties>
        <boot.version>3.5.0</boot.version>
        <cloud.version>2025.0.0</cloud.version>
      </properties>
    </profile>
    <profile>
      <id>boot-unsupported</id>
      <properties>
        <boot.version>3.1.0</boot.version>
        <cloud.version>2022.0.3</cloud.version>
      </properties>
    </profile>
  </profiles>
</project>
