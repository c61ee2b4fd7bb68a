FROM python:3.15-slim
WORKDIR /app
COPY requirements.txt .
RUN python3 -m pip install --no-cache-dir -r requirements.txt
COPY service.py .
USER 65532
ENTRYPOINT ["python3", "service.py"]
