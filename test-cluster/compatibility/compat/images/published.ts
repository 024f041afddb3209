/**
 * Published compose files for the usual Kafka images, as settings. Services of other images are
 * left out, ZooKeeper among them, and so are networks that have to exist before. `project.ts` fills
 * in `image:`.
 */

type Environment = Readonly<Record<string, string | number>>

export interface Service {
  readonly environment: Environment
  readonly image?: string
  readonly restart?: string
  readonly user?: string
  readonly hostname?: string
  readonly container_name?: string
  readonly ports?: readonly string[]
  readonly volumes?: readonly string[]
  readonly command?: string | readonly string[]
  readonly entrypoint?: readonly string[]
  readonly working_dir?: string
  readonly healthcheck?: Readonly<Record<string, string | number | readonly string[]>>
  readonly depends_on?: readonly string[]
}

export interface Published {
  /** The image that Trimaran's replaces. */
  readonly image: string
  /** Repository and path of the file. */
  readonly source: string
  readonly services: Readonly<Record<string, Service>>
  readonly volumes?: readonly string[]
  /** Files that the compose file mounts from its own directory. */
  readonly files?: Readonly<Record<string, string>>
  /**
   * The topic that the file creates. Without one, the test runs Kafka's script in the first
   * container to create it.
   */
  readonly topic?: string
}

const one = {
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1,
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1,
} as const
const atOnce = { KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0 } as const

const bitnamiNode = (id: number): Service => ({
  ports: ['9092'],
  environment: {
    KAFKA_CFG_NODE_ID: id,
    KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka-0:9093,1@kafka-1:9093,2@kafka-2:9093',
    KAFKA_KRAFT_CLUSTER_ID: 'abcdefghijklmnopqrstuv',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
    KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
    KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR: 3,
    KAFKA_CFG_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3,
    KAFKA_CFG_TRANSACTION_STATE_LOG_MIN_ISR: 2,
  },
  volumes: [`kafka_${id}_data:/bitnami/kafka`],
})

export const published: readonly Published[] = [
  {
    image: 'apache/kafka',
    source:
      'apache/kafka docker/examples/docker-compose-files/single-node/plaintext/docker-compose.yml',
    services: {
      broker: {
        hostname: 'broker',
        container_name: 'broker',
        ports: ['9092:9092'],
        environment: {
          KAFKA_NODE_ID: 1,
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
            'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT_HOST://localhost:9092,PLAINTEXT://broker:19092',
          KAFKA_PROCESS_ROLES: 'broker,controller',
          KAFKA_CONTROLLER_QUORUM_VOTERS: '1@broker:29093',
          KAFKA_LISTENERS: 'CONTROLLER://:29093,PLAINTEXT_HOST://:9092,PLAINTEXT://:19092',
          KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
          KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
          ...one,
          ...atOnce,
          KAFKA_LOG_DIRS: '/tmp/kraft-combined-logs',
        },
      },
    },
  },
  {
    image: 'apache/kafka',
    source: 'City-of-Helsinki/datapumppu-storage docker-compose.kafka.yml',
    topic: 'webapi-topic',
    volumes: ['kafka_data'],
    services: {
      kafka: {
        container_name: 'shared-kafka',
        ports: ['9092:9092'],
        environment: {
          KAFKA_NODE_ID: 1,
          KAFKA_PROCESS_ROLES: 'broker,controller',
          KAFKA_CONTROLLER_QUORUM_VOTERS: '1@shared-kafka:9093',
          KAFKA_LISTENERS: 'INTERNAL://:9092,EXTERNAL://:29092,CONTROLLER://:9093',
          KAFKA_ADVERTISED_LISTENERS: 'INTERNAL://shared-kafka:9092,EXTERNAL://localhost:9094',
          KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
            'INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
          CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qk',
          ...one,
          ...atOnce,
        },
        volumes: ['kafka_data:/var/lib/kafka/data'],
      },
      'init-kafka': {
        container_name: 'init-kafka',
        depends_on: ['kafka'],
        environment: {},
        entrypoint: ['/bin/sh', '-c'],
        command: [
          'until /opt/kafka/bin/kafka-broker-api-versions.sh --bootstrap-server shared-kafka:9092; do sleep 2; done; ' +
            '/opt/kafka/bin/kafka-topics.sh --bootstrap-server shared-kafka:9092 --create --if-not-exists --topic webapi-topic --partitions 1 --replication-factor 1',
        ],
      },
    },
  },
  {
    image: 'apache/kafka',
    source: 'Agent-CI/agentexec docker-compose.kafka.yml',
    services: {
      kafka: {
        ports: ['9092:9092'],
        environment: {
          KAFKA_NODE_ID: '1',
          KAFKA_PROCESS_ROLES: 'broker,controller',
          KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093',
          KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092',
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
          KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
          CLUSTER_ID: 'agentexec-dev-cluster-01',
          ...one,
        },
        healthcheck: {
          test: '/opt/kafka/bin/kafka-topics.sh --bootstrap-server localhost:9092 --list',
          interval: '5s',
          timeout: '10s',
          retries: 15,
          start_period: '15s',
        },
      },
    },
  },
  {
    image: 'bitnami/kafka',
    source: 'bitnami/containers bitnami/kafka/3.6/debian-12/docker-compose.yml',
    volumes: ['kafka_data'],
    services: {
      kafka: {
        ports: ['9092:9092'],
        volumes: ['kafka_data:/bitnami'],
        environment: {
          KAFKA_CFG_NODE_ID: 0,
          KAFKA_CFG_PROCESS_ROLES: 'controller,broker',
          KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: '0@kafka:9093',
          KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
          KAFKA_CFG_ADVERTISED_LISTENERS: 'PLAINTEXT://:9092',
          KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
          KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
        },
      },
    },
  },
  {
    image: 'bitnami/kafka',
    source: 'bitnami/containers bitnami/kafka/3.4/debian-12/docker-compose-cluster.yml',
    volumes: ['kafka_0_data', 'kafka_1_data', 'kafka_2_data'],
    services: {
      'kafka-0': bitnamiNode(0),
      'kafka-1': bitnamiNode(1),
      'kafka-2': bitnamiNode(2),
    },
  },
  {
    image: 'bitnami/kafka',
    source: 'bitnami/containers bitnami/kafka/3.1/debian-10/docker-compose.yml',
    volumes: ['kafka_data'],
    services: {
      kafka: {
        ports: ['9092:9092'],
        volumes: ['kafka_data:/bitnami'],
        environment: {
          KAFKA_CFG_ZOOKEEPER_CONNECT: 'zookeeper:2181',
          ALLOW_PLAINTEXT_LISTENER: 'yes',
        },
      },
    },
  },
  {
    image: 'confluentinc/cp-kafka',
    source: 'conduktor/kafka-stack-docker-compose zk-single-kafka-single.yml',
    services: {
      kafka1: {
        hostname: 'kafka1',
        ports: ['9092:9092'],
        environment: {
          KAFKA_ADVERTISED_LISTENERS:
            'LISTENER_DOCKER_INTERNAL://kafka1:19092,LISTENER_DOCKER_EXTERNAL://${DOCKER_HOST_IP:-127.0.0.1}:9092',
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
            'LISTENER_DOCKER_INTERNAL:PLAINTEXT,LISTENER_DOCKER_EXTERNAL:PLAINTEXT',
          KAFKA_INTER_BROKER_LISTENER_NAME: 'LISTENER_DOCKER_INTERNAL',
          KAFKA_ZOOKEEPER_CONNECT: 'zoo1:2181',
          KAFKA_BROKER_ID: 1,
          KAFKA_LOG4J_LOGGERS:
            'kafka.controller=INFO,kafka.producer.async.DefaultEventHandler=INFO,state.change.logger=INFO',
          KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1,
        },
        volumes: ['./zk-single-kafka-single/kafka1/data:/var/lib/kafka/data'],
      },
    },
  },
  {
    image: 'confluentinc/cp-enterprise-kafka',
    source: 'mitch-seymour/mastering-kafka-streams-and-ksqldb chapter-02/docker-compose.yml',
    topic: 'users',
    files: {
      'scripts/create-topics.sh':
        'cub kafka-ready -b kafka:9092 1 20\n' +
        'kafka-topics --bootstrap-server kafka:9092 --topic users --replication-factor 1 --partitions 4 --create\n' +
        'sleep infinity\n',
    },
    services: {
      kafka: {
        hostname: 'kafka',
        container_name: 'kafka',
        ports: ['29092:29092'],
        environment: {
          KAFKA_BROKER_ID: 1,
          KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:32181',
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,PLAINTEXT_HOST://localhost:29092',
          ...one,
          ...atOnce,
        },
      },
      'kafka-create-topics': {
        hostname: 'kafka-create-topics',
        depends_on: ['kafka'],
        environment: {},
        command: ['bash', './create-topics.sh'],
        working_dir: '/scripts',
        volumes: ['./scripts:/scripts'],
      },
    },
  },
  {
    image: 'confluentinc/cp-kafka',
    source: 'confluentinc/cp-all-in-one cp-all-in-one-community/docker-compose-kraft.yml',
    // This script changes those of the image, so that they skip ZooKeeper. It also appends settings
    // of a quorum, which are not needed here.
    files: {
      'myprops.properties': 'process.roles=broker,controller\nnode.id=1\n',
      'update_run.sh':
        '#!/bin/sh\n' +
        "sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure\n" +
        "sed -i 's/cub zk-ready/echo ignore zk-ready/' /etc/confluent/docker/ensure\n" +
        'echo "kafka-storage format -t $(kafka-storage random-uuid) -c /etc/kafka/kafka.properties" >> /etc/confluent/docker/ensure\n' +
        'mkdir /tmp/kraft-combined-logs\n' +
        "sed -i '/docker\\/configure/a \\\\ncat /tmp/myprops.properties >> /etc/kafka/kafka.properties' /etc/confluent/docker/run\n",
    },
    services: {
      broker: {
        hostname: 'broker',
        container_name: 'broker',
        ports: ['9092:9092', '9101:9101'],
        environment: {
          KAFKA_BROKER_ID: 1,
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
            'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,PLAINTEXT_HOST:PLAINTEXT',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://broker:29092,PLAINTEXT_HOST://localhost:9092',
          ...one,
          ...atOnce,
          KAFKA_JMX_PORT: 9101,
          KAFKA_JMX_HOSTNAME: 'localhost',
          KAFKA_CONFLUENT_SCHEMA_REGISTRY_URL: 'http://schema-registry:8081',
        },
        volumes: [
          './myprops.properties:/tmp/myprops.properties',
          './update_run.sh:/tmp/update_run.sh',
        ],
        command: "bash -c '/tmp/update_run.sh ; /etc/confluent/docker/run'",
      },
    },
  },
  {
    image: 'confluentinc/cp-kafka',
    source: 'AIRI-Institute/gigaevo-platform docker-compose.kafka.yml',
    services: {
      kafka: {
        environment: {
          KAFKA_BROKER_ID: 1,
          KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
          KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9092,PLAINTEXT_HOST://kafka:29092',
          KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:
            'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT,CONTROLLER:PLAINTEXT',
          KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
          ...one,
          ...atOnce,
          KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: 1,
          KAFKA_CONFLUENT_BALANCER_TOPIC_REPLICATION_FACTOR: 1,
          KAFKA_TOOLS_LOGEVENTS_ENABLE: 'true',
          KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'true',
          KAFKA_PROCESS_ROLES: 'broker,controller',
          KAFKA_NODE_ID: 1,
          KAFKA_CONTROLLER_QUORUM_VOTERS: '1@kafka:29093',
          KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
          KAFKA_LISTENERS:
            'PLAINTEXT://0.0.0.0:9092,CONTROLLER://kafka:29093,PLAINTEXT_HOST://kafka:29092',
        },
        ports: ['9092:9092', '29092:29092', '29093:29093'],
        healthcheck: {
          test: ['CMD', 'kafka-broker-api-versions', '--bootstrap-server', 'localhost:9092'],
          interval: '10s',
          timeout: '10s',
          retries: 5,
        },
      },
    },
  },
  {
    image: 'wurstmeister/kafka',
    source: 'wurstmeister/kafka-docker docker-compose-single-broker.yml',
    topic: 'test',
    services: {
      kafka: {
        ports: ['9092:9092'],
        environment: {
          KAFKA_ADVERTISED_HOST_NAME: '192.168.99.100',
          KAFKA_CREATE_TOPICS: 'test:1:1',
          KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
        },
        volumes: ['/var/run/docker.sock:/var/run/docker.sock'],
      },
    },
  },
  {
    image: 'wurstmeister/kafka',
    source: 'whg517/docker-compose kafka/docker-compose.yml',
    topic: 'test',
    services: {
      kafka: {
        ports: ['9092:9092'],
        environment: {
          HOSTNAME_COMMAND: "route -n | awk '/UG[ \t]/{print $$2}'",
          KAFKA_CREATE_TOPICS: 'test:3:1',
          KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
        },
      },
    },
  },
]

const zookeeperNode = (id: number, inner: number): Service => ({
  environment: {
    KAFKA_BROKER_ID: id,
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://kafka${id}:${inner},PLAINTEXT_HOST://localhost:${9091 + id}`,
    ...one,
    ...atOnce,
    KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false',
  },
  ports: [`${9091 + id}:${9091 + id}`],
})

/** Only their common ZooKeeper shows that these three are one cluster. */
export const severalWithZookeeper: Published = {
  image: 'confluentinc/cp-kafka',
  source: 'AxelUser/kafka-test-app docker-compose.kafka.yml',
  services: {
    kafka1: zookeeperNode(1, 19_092),
    kafka2: zookeeperNode(2, 29_092),
    kafka3: zookeeperNode(3, 39_092),
  },
}
