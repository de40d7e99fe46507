"""compose.yaml, as Compose itself reads it."""

import json
import shutil
import subprocess
import unittest
from graphlib import TopologicalSorter
from pathlib import Path

from container import CMD, ENTRYPOINT, IMAGE, REPOSITORY, Container, Mount, new_directory, until


class Project:
    def __init__(self, test):
        command = ["docker-compose", "-f", REPOSITORY / "cluster/compose.yaml", "config", "--format", "json"]
        model = json.loads(subprocess.check_output(command))
        self._test = test
        self._services = model["services"]
        self.volumes = {name: new_directory() for name in model["volumes"]}

    def up(self):
        """Starts all services in the order of their dependencies, and returns their containers by name."""
        needs = {name: service.get("depends_on", {}) for name, service in self._services.items()}
        containers = {}
        for name in TopologicalSorter(needs).static_order():
            for other, need in needs[name].items():
                assert need["condition"] == "service_healthy"
                self.wait_until_healthy(other, containers[other])
            containers[name] = self.start(name)
        for name, container in containers.items():
            self.wait_until_healthy(name, container)
        return containers

    def wait_until_healthy(self, name, container):
        _, *command = self._services[name]["healthcheck"]["test"]
        until(f"the health of {name}", lambda: container.succeeds(command))

    def start(self, name):
        service = self._services[name]
        assert service["network_mode"] == "host"
        # An entry point of the service also discards the image's command.
        arguments = service.get("command") or ([] if service.get("entrypoint") else CMD)
        command = (service.get("entrypoint") or ENTRYPOINT) + arguments
        container = Container(command, service["environment"], [self._mount(volume) for volume in service["volumes"]])
        self._test.addCleanup(container.kill)
        return container

    def _mount(self, volume):
        if volume["type"] == "bind":
            return Mount(Path(volume["source"]), volume["target"], volume.get("read_only", False))
        source = self.volumes[volume["source"]]
        # A volume belongs to root, unless the image has a directory in its place.
        if volume["target"] == IMAGE["VOLUME"]:
            subprocess.run(["chown", IMAGE["USER"], source], check=True)
        return Mount(source, volume["target"])


class Compose(unittest.TestCase):
    def test_up_forms_a_cluster_and_keeps_it(self):
        project = Project(self)
        first = project.up()
        first["eu"].wait_for_voters(3)
        first["eu"].exec("tandem rule create --direct lobby --pin 1234")
        for container in first.values():
            container.stop()

        second = project.up()

        voters = [member["region"] for member in second["eu"].members() if member["is_voter"]]
        self.assertEqual(voters, ["eu", "us", "ap"])
        until("the rule", lambda: "lobby" in second["ap"].exec("tandem rule list --url 127.0.0.3:7880"))

        second["eu"].kill()
        shutil.rmtree(project.volumes["data"] / "data/eu")
        emptied = project.start("eu")
        project.wait_until_healthy("eu", emptied)
        self.assertIn("lobby", emptied.exec("tandem rule list"))
        emptied.wait_for_voters(3)
