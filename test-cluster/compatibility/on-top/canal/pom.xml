<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars of Canal: mvn dependency:copy-dependencies -Dcanal.version=1.1.4 -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>trimaran.test</groupId>
  <artifactId>canal</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>com.alibaba.otter</groupId>
      <artifactId>canal.deployer</artifactId>
      <version>${canal.version}</version>
    </dependency>
    <!-- Only this jar has the files of the release's conf. -->
    <dependency>
      <groupId>com.alibaba.otter</groupId>
      <artifactId>canal.deployer</artifactId>
      <version>${canal.version}</version>
      <classifier>sources</classifier>
    </dependency>
  </dependencies>
</project>
