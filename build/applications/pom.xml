<?xml version="1.0" encoding="UTF-8"?>
<!-- Applications that add the SDK as docs/sdk.md says. build/try-artifacts copies them to another directory. The tests of "jetcd" run the others. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>shop</groupId>
  <artifactId>applications</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <modules>
    <module>fat-jar</module>
    <module>own-grpc</module>
    <module>mixed-grpc</module>
    <module>sdk-before-jetcd</module>
    <module>module-path</module>
    <module>spring-boot</module>
    <module>jetcd</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- build/try-artifacts also sets "-shaded", and other versions. -->
    <variant></variant>
    <grpc.version>1.68.1</grpc.version>
    <jetcd.version>0.8.7</jetcd.version>
  </properties>

  <repositories>
    <repository><id>quorate</id><url>${quorate.repository}</url></repository>
  </repositories>

  <build>
    <sourceDirectory>${project.basedir}/../hello</sourceDirectory>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-compiler-plugin</artifactId><version>3.16.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
        <plugin><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
          <configuration><outputFile>${project.build.directory}/libraries</outputFile></configuration>
          <executions><execution><goals><goal>build-classpath</goal></goals></execution></executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
